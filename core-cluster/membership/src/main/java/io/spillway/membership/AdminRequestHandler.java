package io.spillway.membership;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Executes admin API requests on this node, including those that a follower forwards. */
public interface AdminRequestHandler {
    Answer answer(Request request) throws IOException;

    /**
     * An admin request forwarded to the leader.
     *
     * @param route the path and query string
     * @param clientAddress the client's address
     * @param headers the relevant headers, by lower-case name
     */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    record Request(String method, String route, String clientAddress, Map<String, String> headers, byte[] body) {
        byte[] encode() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeUTF(method);
            out.writeUTF(route);
            out.writeUTF(clientAddress);
            write(out, headers, body);
            return bytes.toByteArray();
        }

        static Request decode(byte[] bytes) throws IOException {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            return new Request(in.readUTF(), in.readUTF(), in.readUTF(), readHeaders(in), in.readAllBytes());
        }
    }

    /** The leader's response. */
    @SuppressWarnings("ArrayRecordComponent") // sent once, never compared
    record Answer(int status, Map<String, String> headers, byte[] body) {
        byte[] encode() throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeInt(status);
            write(out, headers, body);
            return bytes.toByteArray();
        }

        static Answer decode(byte[] bytes) throws IOException {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            return new Answer(in.readInt(), readHeaders(in), in.readAllBytes());
        }
    }

    private static void write(DataOutputStream out, Map<String, String> headers, byte[] body) throws IOException {
        out.writeInt(headers.size());
        for (Map.Entry<String, String> header : headers.entrySet()) {
            out.writeUTF(header.getKey());
            out.writeUTF(header.getValue());
        }
        out.write(body);
    }

    private static Map<String, String> readHeaders(DataInputStream in) throws IOException {
        Map<String, String> headers = new HashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            headers.put(in.readUTF(), in.readUTF());
        }
        return headers;
    }
}
