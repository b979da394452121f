import java.nio.ByteBuffer;

/**
 * A small state machine: a running hash of its commands. Put yours in its place.
 *
 * <p>Wavetank compares the digests of all servers at each index. That shows a state machine that is
 * not deterministic, and a snapshot that loses data.
 */
final class StateMachine {
  private long hash;

  void apply(byte[] command) {
    for (byte b : command) {
      hash = hash * 1_000_003 + b;
    }
  }

  byte[] save() {
    return ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
  }

  void restore(byte[] saved) {
    hash = ByteBuffer.wrap(saved).getLong();
  }

  String digest() {
    return Long.toHexString(hash);
  }
}
