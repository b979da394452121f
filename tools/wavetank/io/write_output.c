/* write_output.c - see write_output.h. */
#include "tools/wavetank/io/write_output.h"
#include "tools/wavetank/io/stamp.h"

#include <unistd.h>

enum { OUTPUT_BYTES_MAX = 1 << 30 };

/* `bytes` stays empty unless a regular file is there.  False: it cannot be read. */
static bool read_old(const char *path, sim_text *bytes)
{
    struct stat status;
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || !status.st_size)
        return true;
    return files_read_output(path, OUTPUT_BYTES_MAX, bytes, &(files_error){0});
}

static stamp_state stamp_of_file(const char *path)
{
    sim_text old = {0};
    const stamp_state state = stamp_fits(path) && !files_is_stream(path) && read_old(path, &old)
                                  ? stamp_check(path, &old)
                                  : STAMP_NONE;
    sim_text_free(&old);
    return state;
}

bool output_has_stamp(const char *path)
{
    return stamp_of_file(path) != STAMP_NONE;
}

bool output_is_current(const char *path, const sim_text *bytes)
{
    sim_text old = {0};
    const bool is_current = read_old(path, &old) && old.len && stamp_same_content(&old, bytes);
    sim_text_free(&old);
    return is_current;
}

static files_owner owner_of(const char *folder, const char *path)
{
    switch (stamp_of_file(path)) {
    case STAMP_HOLDS:
    case STAMP_OF_COPY:
        return FILES_OURS;
    case STAMP_BROKEN:
        return FILES_EDITED;
    case STAMP_NONE:
        break;
    }
    return files_recorded_owner(folder, path);
}

bool output_may_write(files_origin origin, const char *path, files_error *error)
{
    if (origin.is_named || !stamp_fits(path))
        return files_may_write(origin, path, error);
    return files_may_write(FILES_CHECKED, path, error) &&
           files_can_give_way(path, owner_of(origin.folder, path), error);
}

/* Nothing is lost with a file that has the new bytes and only lacks the stamp. */
static bool make_room(const char *folder, const char *path, const sim_text *unstamped,
                      files_error *error)
{
    const files_owner owner = owner_of(folder, path);
    if (owner == FILES_OURS || owner == FILES_NO_BYTES || output_is_current(path, unstamped))
        return true;
    return files_can_give_way(path, owner, error) && files_move_aside(path, error);
}

bool output_write(files_origin origin, const char *path, sim_text *bytes, files_error *error)
{
    if (stamp_fits(path) && origin.is_named) {
        if (output_has_stamp(path) || files_is_recorded_above(path))
            stamp_add(path, bytes);
    } else if (stamp_fits(path)) {
        if (!make_room(origin.folder, path, bytes, error))
            return false;
        stamp_add(path, bytes);
        origin = FILES_CHECKED;
    }
    return files_write(origin, path, bytes->at, bytes->len, error);
}

bool output_is_removable(const char *folder, const char *path)
{
    struct stat status;
    if (lstat(path, &status) != 0 || !S_ISREG(status.st_mode))
        return false;
    const stamp_state state = stamp_of_file(path);
    return state == STAMP_HOLDS ||
           (state == STAMP_NONE && files_recorded_owner(folder, path) == FILES_OURS);
}

bool output_remove(const char *folder, const char *path)
{
    if (!stamp_fits(path))
        return files_remove(folder, path);
    return output_is_removable(folder, path) && unlink(path) == 0;
}
