/// JSON as text: the parser, the compact form, and a view of values that copies nothing.
package io.minidote.json;
