package io.spillway.dashboard.objects;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.micronaut.http.HttpRequest;
import io.spillway.admin.Call;
import io.spillway.admin.FolderAnswer;
import io.spillway.admin.call.S3Calls;

import static io.spillway.admin.AdminClient.encode;

/** The part of a bucket that a page lists. The components are the parameters of {@link S3Calls#list}. */
public record Folder(String bucket, String prefix, String view, String search, String cursor) {
    public static Folder at(String bucket, String prefix) {
        return new Folder(bucket, prefix, "folder", "", "");
    }

    static Folder of(HttpRequest<?> request, String bucket) {
        var query = request.getParameters();
        String search = query.getFirst("search").orElse("");
        return new Folder(bucket, query.getFirst("prefix").orElse(""),
                query.getFirst("view").orElse(search.isEmpty() ? "folder" : "name"), search,
                query.getFirst("after").orElse(""));
    }

    public Call<FolderAnswer> listingCall(int limit) {
        return listingCall(limit, "quick");
    }

    Call<FolderAnswer> listingCall(int limit, String sizes) {
        return S3Calls.list(Map.of("bucket", bucket, "prefix", prefix, "view", view, "search", search, "cursor", cursor,
                "limit", limit, "sizes", sizes));
    }

    public boolean showsVersions() {
        return view.equals("versions");
    }

    /** Whether it includes all subfolders, which may take a scan. */
    public boolean isFlat() {
        return !showsVersions() && !view.equals("folder");
    }

    public Folder open(String other) {
        return new Folder(bucket, other, showsVersions() ? view : "folder", "", "");
    }

    public Folder withView(String other) {
        return new Folder(bucket, prefix, other, search, "");
    }

    public Folder withCursor(String next) {
        return new Folder(bucket, prefix, view, search, next);
    }

    public String link() {
        return link("");
    }

    public String link(String action) {
        return "/objects/" + encode(bucket) + action + "?prefix=" + encode(prefix)
                + (view.equals("folder") ? "" : "&view=" + encode(view))
                + (search.isEmpty() ? "" : "&search=" + encode(search))
                + (cursor.isEmpty() ? "" : "&after=" + encode(cursor));
    }

    /** The prefix up to its last slash. */
    public String directory() {
        return prefix.substring(0, prefix.lastIndexOf('/') + 1);
    }

    public String relativeName(String key) {
        return key.equals(directory()) ? "(folder marker)" : key.substring(directory().length());
    }

    /** The folders from the top down to this one. */
    public List<Folder> trail() {
        return IntStream.range(0, prefix.length()).filter(i -> prefix.charAt(i) == '/')
                .mapToObj(i -> open(prefix.substring(0, i + 1))).toList();
    }

    /** The last segment of a folder of the trail. */
    public String name() {
        String name = prefix.substring(prefix.lastIndexOf('/', prefix.length() - 2) + 1, prefix.length() - 1);
        return name.isBlank() ? "(blank)" : name;
    }
}
