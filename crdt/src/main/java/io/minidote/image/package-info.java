/// The _image_ of an object: its memory as it lies, for a snapshot.
///
/// An image has _arrays_, such as the leaves of trees, and _pages_ with the numbers between them. A
/// loaded object keeps the arrays, and each page is dropped when it has been read. So neither side
/// holds an object twice. Start reading at [io.minidote.image.ImageWriter].
package io.minidote.image;
