package io.minidote.spring.session;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;

/// A response that runs an action before each call that may send the headers.
final class ObservedResponse extends HttpServletResponseWrapper {

    private final Runnable beforeOutput;

    ObservedResponse(HttpServletResponse response, Runnable beforeOutput) {
        super(response);
        this.beforeOutput = beforeOutput;
    }

    @Override
    public void flushBuffer() throws IOException {
        beforeOutput.run();
        super.flushBuffer();
    }

    @Override
    public void sendError(int status) throws IOException {
        beforeOutput.run();
        super.sendError(status);
    }

    @Override
    public void sendError(int status, String message) throws IOException {
        beforeOutput.run();
        super.sendError(status, message);
    }

    @Override
    public void sendRedirect(String location) throws IOException {
        beforeOutput.run();
        super.sendRedirect(location);
    }

    @Override
    public void sendRedirect(String location, int status) throws IOException {
        beforeOutput.run();
        super.sendRedirect(location, status);
    }

    @Override
    public void sendRedirect(String location, boolean clearsBuffer) throws IOException {
        beforeOutput.run();
        super.sendRedirect(location, clearsBuffer);
    }

    @Override
    public void sendRedirect(String location, int status, boolean clearsBuffer) throws IOException {
        beforeOutput.run();
        super.sendRedirect(location, status, clearsBuffer);
    }

    @Override
    public ServletOutputStream getOutputStream() throws IOException {
        return new ObservedStream(super.getOutputStream());
    }

    @Override
    public PrintWriter getWriter() throws IOException {
        var writer = super.getWriter();
        return new PrintWriter(new ObservedWriter(writer)) {
            @Override
            public boolean checkError() {
                beforeOutput.run(); // the check flushes
                return writer.checkError();
            }
        };
    }

    private final class ObservedStream extends ServletOutputStream {
        private final ServletOutputStream out;

        ObservedStream(ServletOutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            beforeOutput.run();
            out.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            beforeOutput.run();
            out.write(bytes, offset, length);
        }

        @Override
        public void flush() throws IOException {
            beforeOutput.run();
            out.flush();
        }

        @Override
        public void close() throws IOException {
            beforeOutput.run();
            out.close();
        }

        @Override
        public boolean isReady() {
            return out.isReady();
        }

        @Override
        public void setWriteListener(WriteListener listener) {
            out.setWriteListener(listener);
        }
    }

    private final class ObservedWriter extends Writer {
        private final PrintWriter out;

        ObservedWriter(PrintWriter out) {
            this.out = out;
        }

        @Override
        public void write(char[] text, int offset, int length) {
            beforeOutput.run();
            out.write(text, offset, length);
        }

        @Override
        public void flush() {
            beforeOutput.run();
            out.flush();
        }

        @Override
        public void close() {
            beforeOutput.run();
            out.close();
        }
    }
}
