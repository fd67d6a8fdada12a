using System.Collections.Concurrent;

namespace Akka.Smr.Cli.Tests.Deployment;

/// <summary>
/// Runs the command lines of containers as processes. Each has a loopback address in place of 0.0.0.0, and folders in place of its volumes.
/// Host names stay as they are: each process has a mount namespace with the test's own hosts file, and uses no DNS.
/// </summary>
internal sealed class Containers
{
    private const string Script = "mount --bind hosts /etc/hosts && mount --bind nsswitch.conf /etc/nsswitch.conf && exec \"$@\"";

    // The reserved port number keeps the addresses of concurrent tests apart.
    private readonly int _subnet = FreePorts.Take(1)[0];
    private readonly ConcurrentDictionary<string, string> _addresses = new() { ["localhost"] = "127.0.0.1" };
    private readonly Workbench _bench;
    private int _assigned;

    public Containers(Workbench bench)
    {
        _bench = bench;
        bench.Write("nsswitch.conf", "hosts: files\n");
        foreach (var file in (string[])["app.conf", "appsettings.json"])
            bench.Write(file, File.ReadAllText(Path.Combine(Template, "SmrApp", file)));
    }

    public static string Template { get; } = Repository.PathOf("src/Akka.Smr.Templates/content/smr");

    public static Task<int> ExitCodeOf(ChildProcess process) => process.WaitForExit(2 * Polling.DefaultTimeout);

    public string AddressOf(string host) => _addresses[host];

    /// <summary>Points a host name at an address, by default at one that was never used.</summary>
    public void Assign(string host, string? address = null)
    {
        _addresses[host] = address ?? $"127.{_subnet >> 8}.{_subnet & 255}.{++_assigned}";
        _bench.Write("hosts", string.Concat(_addresses.Select(static entry => $"{entry.Value} {entry.Key}\n")));
    }

    /// <summary>Starts a process. Its volumes are below the folder that has the host's name.</summary>
    public ChildProcess Start(string host, IEnumerable<string> line, Dictionary<string, string> variables, List<string> mounts)
    {
        mounts.ForEach(mount => Directory.CreateDirectory(Translate(mount)));
        return _bench.Start(
            host.Split('.')[0],
            ["unshare", "--map-root-user", "--mount", "sh", "-c", Script, "sh", .. line],
            variables.ToDictionary(static variable => variable.Key, variable => Translate(variable.Value)));

        string Translate(string value) => mounts.Exists(mount => value.StartsWith(mount, StringComparison.Ordinal))
            ? Path.Join(_bench.Folder, host, value)
            : value.Replace("0.0.0.0", AddressOf(host), StringComparison.Ordinal);
    }
}
