/* css.h - names for the one-letter classes of style.c, which keep an SVG file small. */
#ifndef TRACES_PICTURE_CSS_H
#define TRACES_PICTURE_CSS_H

/* Texts. */
#define CSS_TITLE      "h" /* 16 pixels */
#define CSS_LONG_TITLE "m" /* 13 pixels */
#define CSS_NAME       "n" /* of a node or a client; 14 pixels */
#define CSS_BOLD       "b"
#define CSS_DIM        "d"
#define CSS_TINY       "u"
#define CSS_TINY_DIM   "u d"
#define CSS_IN_ENTRY   "w"   /* in the box of a log's entry */
#define CSS_IN_SIGN    "x"   /* in the box of a summary's sign */
#define CSS_IN_RING    "z x" /* white, on the ring of evidence */

/* Colors of texts, and except for CSS_CLIENT also of lines. */
#define CSS_RED    "r"
#define CSS_GREEN  "g"
#define CSS_BLUE   "a"
#define CSS_CLIENT "c"

/* These are appended to another class. */
#define CSS_AND_DASHED      " y"
#define CSS_AND_TRANSLUCENT " q"

#endif
