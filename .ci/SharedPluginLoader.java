import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all runs of javac in one JVM share the classes of Error Prone. Otherwise each module loads and JIT-compiles them
 * again. javac creates this loader for {@code -XDprocloader}, and uses its own if
 * this class is missing.
 */
public final class SharedPluginLoader extends ClassLoader {
    private static final Map<String, ClassLoader> BY_PATH = new ConcurrentHashMap<>();

    public SharedPluginLoader(URL[] path, ClassLoader parent) {
        super(BY_PATH.computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
    }
}
