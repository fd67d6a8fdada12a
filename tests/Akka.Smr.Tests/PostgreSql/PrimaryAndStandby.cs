using Xunit;

namespace Akka.Smr.Tests.PostgreSql;

/// <summary>Two PostgreSQL servers of their own, for tests that change a whole server. The standby replicates from the primary.</summary>
public sealed class PrimaryAndStandby : IAsyncLifetime
{
    private readonly int[] _ports = FreePorts.Take(2);
    private readonly List<string> _started = [];
    private string? _folder;

    public int PrimaryPort => _ports[0];

    public int StandbyPort => _ports[1];

    /// <summary>The connection string of the primary's superuser.</summary>
    public string Primary => $"Host=127.0.0.1;Port={PrimaryPort};Username=postgres";

    public async Task InitializeAsync()
    {
        if (!PostgreSqlServer.IsAvailable || PostgreSqlServer.Programs is null)
            return;

        // The user postgres may have no access to the temporary folder of this process.
        _folder = (await Run("mktemp", "-d", "/tmp/smr-standby.XXXXXX")).StandardOutput.Trim();
        await Run(Program("initdb"), "-D", $"{_folder}/primary", "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        await Run("cp", "-a", $"{_folder}/primary", $"{_folder}/standby");
        await Run("touch", $"{_folder}/standby/standby.signal");
        await Start("primary", $"-p {PrimaryPort}");
        await Start("standby", $"-p {StandbyPort} -c primary_conninfo='host=127.0.0.1 port={PrimaryPort} user=postgres'");
    }

    public async Task DisposeAsync()
    {
        foreach (var name in _started)
            await Run(Program("pg_ctl"), "stop", "-D", $"{_folder}/{name}", "-m", "immediate");
        if (_folder is not null)
            Directory.Delete(_folder, recursive: true);
    }

    private static string Program(string name) => Path.Combine(PostgreSqlServer.Programs!, name);

    /// <summary>The server refuses to run as root.</summary>
    private static async Task<ProcessResult> Run(params string[] words)
    {
        string[] command = Environment.IsPrivilegedProcess ? ["runuser", "-u", "postgres", "--", .. words] : words;
        return (await new ProcessLauncher(command[0], command[1..]) { Folder = "/" }.Run(Polling.DefaultTimeout)).EnsureSuccess();
    }

    private async Task Start(string name, string options)
    {
        await Run(
            Program("pg_ctl"), "start", "-D", $"{_folder}/{name}", "-l", $"{_folder}/{name}.log", "-t", "120",
            "-o", $"-h 127.0.0.1 -k '' -c fsync=off -c shared_buffers=16MB {options}");
        _started.Add(name);
    }
}
