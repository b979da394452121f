/* style.c - the one style of all pictures, by the classes that look_class() and page.c give.
 *
 * Nothing is told by colour alone.  Classes differ by more than case, and no rule needs a
 * variable, a marker or a pattern, so that viewers other than browsers draw it too. */
#include "traces/picture/sheet.h"

static const char shapes[] =
    "text{font:11px system-ui,-apple-system,\"Segoe UI\",Helvetica,Arial,\"DejaVu Sans\","
    "sans-serif;white-space:pre}"
    ".sm text{font-size:10px}"
    ".h.h{font-size:16px;font-weight:650}" /* title */
    ".m.m{font-size:13px;font-weight:650}" /* a longer one */
    ".n.n{font-size:14px;font-weight:700}" /* name of a node */
    ".v,.a,.s,.c,.r,.g,.b,.w{font-weight:600}"
    ".d,.k,.i,.w{font-size:10px}"
    ".u.u{font-size:8px}"
    ".z{fill:#fff;font-weight:700}" /* number of a fact, on .ring */
    ".q{fill-opacity:.85}"          /* ground of a label that an arrow crosses */
    "path{fill:none;stroke-width:1.4}"
    "path.y{stroke-dasharray:5 3}" /* an answer */
    ".far{stroke-opacity:.3}"      /* a long arrow where there are many */
    ".fol{stroke-width:6}.can{stroke-width:9}.lead{stroke-width:13}"
    ".pre{stroke-dasharray:5 2}.thin{stroke-dasharray:2 2}" /* thin: a learner, or paused */
    ".fol.slim{stroke-width:2}.can.slim{stroke-width:5}.lead.slim{stroke-width:7}" /* a summary
                                                                                    */
    ".x.x{font-size:10px}.open{stroke-dasharray:2 1.5}"
    ".act{stroke-width:2}" /* a node at work; committed */
    ".ln{stroke-width:1}.dot{stroke-dasharray:1 4}"
    ".out{stroke-dasharray:6 3}"                     /* a removed node */
    "path.edge{stroke-width:1;stroke-dasharray:6 4}" /* the border of a group's box, .cut */
    ".sign,.part{stroke-width:1}path.marks{stroke-width:1.1}" /* of partial cuts, split groups
                                                               */
    ".join0{fill:#4b8fe2}.join1{fill:#a66be0}.join2{fill:#2aa198}.join3{fill:#a39200}"
    ".part0{stroke:#4b8fe2}.part1{stroke:#a66be0}.part2{stroke:#2aa198}.part3{stroke:#a39200}"
    "path.rule{stroke-width:.5}"               /* between the parts of a sign */
    ".e{stroke-width:.8}.un{fill-opacity:.35}" /* an entry of a log; not known to be committed */
    ".mem{fill-opacity:0;stroke-width:1.2;stroke-dasharray:2 1.5}" /* not on disk */
    ".new{stroke-width:1.8}.proof{fill:none;stroke-width:1.6}"     /* an entry: new; evidence */
    ".halt{stroke-width:.8;stroke-dasharray:2 2}"                  /* a stopped server */
    ".rim,.area{stroke-width:.6}"          /* in a timeline: a role; the commit index */
    ".half{opacity:.55}.pale{opacity:.33}" /* pale: it did not lead to the failure */
    ".card{stroke-width:.8}"               /* the words of a moment, on its lifeline */
    ".leads,.stands{stroke-width:1.2}"
    ".gone{stroke-width:1.6}"; /* removed from a log */

static const char light[] =
    ".bg{fill:#fff}text{fill:#1f2328}.act{stroke:#1f2328}.e{fill:#fff;stroke:#59636e}"
    ".d,.k,.i{fill:#59636e}.ln{stroke:#c8d1da}path.i{stroke:#aab6c3}"
    ".fol{stroke:#aab6c3}.can{stroke:#e8a400}.lead{stroke:#2da44e}"
    ".pf,.pe{fill:#dde3ea}.pc,.pp{fill:#ffd970}.pl{fill:#8fdba3}"
    ".v{fill:#7b3fb5}path.v{stroke:#7b3fb5}.a{fill:#0b5cad}path.a{stroke:#0b5cad}"
    ".s{fill:#8a5300}path.s{stroke:#8a5300}.c{fill:#0a6e74}.g{fill:#1a7f37}"
    "path.g{stroke:#1a7f37}.r{fill:#c1121f}path.r,.gone{stroke:#c1121f}.ring{fill:#c1121f}"
    ".bad{fill:#fff1f0;stroke:#c1121f}.cut,.in{fill:#f6f8fa}.edge{stroke:#c1121f}"
    ".ribbon{fill:#ffe3cf}.sign{fill:#ffe3cf;stroke:#c2500a}.marks,.rule{stroke:#c2500a}"
    ".ink{fill:#5c2200}.tint0,.part0{fill:#e9f2ff}.tint1,.part1{fill:#f6ecff}"
    ".tint2,.part2{fill:#e3f8f4}.tint3,.part3{fill:#fbf8dc}.band{fill:#e9edf2}"
    ".tick{fill:#116329}.pass{fill:#e6f6ea}.note{fill:#fff8d6;stroke:#c9a400}"
    ".new{stroke:#1f2328}.head{fill:#e5f6e9;stroke:#1a7f37}.proof{stroke:#c1121f}"
    ".halt{fill:#fff;stroke:#c1121f}.rim{stroke:#59636e}.area{stroke:#0b5cad}"
    ".card{fill:#fff;stroke:#8c959f}.leads{stroke:#2da44e}.stands{stroke:#e8a400}"
    ".lost{stroke:#c1121f}"
    ".t0{fill:#e6e9ed}.t1{fill:#cfe5ff}.t2{fill:#ffdcc2}.t3{fill:#d3f2c4}"
    ".t4{fill:#ecd6ff}.t5{fill:#fff0a8}.t6{fill:#c6f1ee}.t7{fill:#ffd0dd}";

static const char dark[] =
    ".bg{fill:#0d1117}text{fill:#e6edf3}.act{stroke:#e6edf3}.e{fill:#0d1117;stroke:#9198a1}"
    ".d,.k,.i{fill:#9198a1}.ln{stroke:#3d444d}path.i{stroke:#57626e}"
    ".fol{stroke:#57626e}.can{stroke:#b98200}.lead{stroke:#2f9e4f}"
    ".pf,.pe{fill:#3d444d}.pc,.pp{fill:#7d5800}.pl{fill:#1f6f37}"
    ".v{fill:#c297ff}path.v{stroke:#c297ff}.a{fill:#6cb6ff}path.a{stroke:#6cb6ff}"
    ".s{fill:#e0a458}path.s{stroke:#e0a458}.c{fill:#56c8cf}.g{fill:#56d364}"
    "path.g{stroke:#56d364}.r{fill:#ff7b72}path.r,.gone{stroke:#ff7b72}.ring{fill:#da3633}"
    ".bad{fill:#2a1618;stroke:#ff7b72}.cut,.in{fill:#161b22}.edge{stroke:#ff7b72}"
    ".ribbon{fill:#45260f}.sign{fill:#45260f;stroke:#f0883e}.marks,.rule{stroke:#f0883e}"
    ".ink{fill:#ffdfc2}.tint0,.part0{fill:#11233d}.tint1,.part1{fill:#261a3a}"
    ".tint2,.part2{fill:#0e2a29}.tint3,.part3{fill:#28260f}.band{fill:#212830}"
    ".tick{fill:#56d364}.pass{fill:#12261a}.pale{opacity:.42}.note{fill:#2b2611;stroke:#8a7420}"
    ".new{stroke:#e6edf3}.head{fill:#12261a;stroke:#56d364}.proof{stroke:#ff7b72}"
    ".halt{fill:#0d1117;stroke:#ff7b72}.rim{stroke:#9198a1}.area{stroke:#6cb6ff}"
    ".card{fill:#0d1117;stroke:#768390}.leads{stroke:#2f9e4f}.stands{stroke:#b98200}"
    ".lost{stroke:#ff7b72}"
    ".t0{fill:#30363d}.t1{fill:#16406e}.t2{fill:#71380f}.t3{fill:#24541f}"
    ".t4{fill:#4f2d78}.t5{fill:#5e5010}.t6{fill:#134e4c}.t7{fill:#6f2440}";

static const char loads[] = ".cl{fill:#1a8f96}path.cl{stroke:#1a8f96}.resumed{stroke:#8c959f}"
                            ".outage{fill:#e5484d;fill-opacity:.75}"; /* for both themes */

void style_put(trace_picture_theme theme, bool has_loads, sim_text *out)
{
    sim_text_put(out, shapes);
    sim_text_put(out, has_loads ? loads : "");
    sim_text_put(out, theme == TRACE_PICTURE_DARK ? dark : light);
    if (theme != TRACE_PICTURE_AUTO)
        return;
    sim_text_put(out, "@media(prefers-color-scheme:dark){");
    sim_text_put(out, dark);
    sim_text_char(out, '}');
}

void trace_picture_style(trace_picture_theme theme, sim_text *out)
{
    style_put(theme, true, out);
}
