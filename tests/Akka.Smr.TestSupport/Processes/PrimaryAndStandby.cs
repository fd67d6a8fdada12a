using Xunit;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>PostgreSQL servers of their own, for tests that change a whole server.</summary>
public sealed class PrimaryAndStandby : IAsyncLifetime
{
    private readonly List<int> _started = [];
    private readonly List<TcpRelay> _links = [];
    private string? _folder;

    public int Standbys { get; init; } = 1;

    /// <summary>True if each standby replicates from the server before it, and false if all replicate from the first primary.</summary>
    public bool IsCascade { get; set; } = true;

    public int PrimaryPort => Ports[0];

    public int StandbyPort => Ports[1];

    /// <summary>The connection string of the first primary's superuser.</summary>
    public string Primary => $"Host=127.0.0.1;Port={PrimaryPort};Username=postgres";

    /// <summary>An address that leads to the current primary.</summary>
    public TcpRelay Address { get; } = new();

    /// <summary>The number of failovers so far, which is that of the current primary.</summary>
    public int Failovers { get; private set; }

    private int[] Ports => field ??= FreePorts.Take(Standbys + 1);

    public async Task InitializeAsync()
    {
        if (!PostgreSqlServer.IsAvailable || PostgreSqlServer.Programs is null)
            return;

        // The user postgres may have no access to the temporary folder of this process.
        _folder = (await Run("mktemp", "-d", "/tmp/smr-standby.XXXXXX")).StandardOutput.Trim();
        await Run(Program("initdb"), "-D", FolderOf(0), "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        for (var standby = 1; standby <= Standbys; standby++)
        {
            await Run("cp", "-a", FolderOf(0), FolderOf(standby));
            await Run("touch", $"{FolderOf(standby)}/standby.signal");
        }

        Address.Target = PrimaryPort;
        await Start(0, "");
        for (var standby = 1; standby <= Standbys; standby++)
        {
            var source = IsCascade ? standby - 1 : 0;
            var slot = $"standby{standby}";
            await Execute($"SELECT pg_create_physical_replication_slot('{slot}', true)", source);
            _links.Add(new TcpRelay { Target = Ports[source] });
            await Start(standby, $"-c primary_slot_name={slot} -c primary_conninfo='host=127.0.0.1 port={_links[^1].Port} user=postgres'");
        }
    }

    public async Task DisposeAsync()
    {
        foreach (var server in _started.ToList())
            await Stop(server);
        _links.ForEach(static link => link.Dispose());
        Address.Dispose();
        if (_folder is not null)
            Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Runs a statement as the superuser, by default on the primary. Returns its result as text.</summary>
    public async Task<string> Execute(string sql, int? server = null) =>
        (await Run(Program("psql"), "-XAtq", "-h", "127.0.0.1", "-p", $"{Ports[server ?? Failovers]}", "-U", "postgres", "-c", sql))
        .StandardOutput.Trim();

    /// <summary>Waits until the last standby has all commits so far.</summary>
    public async Task AwaitReplication()
    {
        var query = $"SELECT pg_last_wal_replay_lsn() >= '{await Execute("SELECT pg_current_wal_lsn()")}'";
        await Polling.Until("the standby's replay", () => Execute(query, Standbys), static result => result == "t");
    }

    /// <summary>Lets a standby, counted from 1, receive no further commits.</summary>
    public void StopReplication(int standby) => _links[standby - 1].Partition();

    /// <summary>Ends the primary at once, and returns when the next server is promoted and has the address.</summary>
    public async Task FailOver()
    {
        await Stop(Failovers++);
        Address.Target = Ports[Failovers];
        await Run(Program("pg_ctl"), "promote", "-D", FolderOf(Failovers), "-t", "120");
    }

    /// <summary>Ends the primary, and recovers the next server from its log. That server's replication must have been stopped.</summary>
    /// <param name="target">A setting such as <c>recovery_target_name=noon</c>.</param>
    public async Task Restore(string target)
    {
        var log = $"{FolderOf(Failovers)}/pg_wal";
        await Stop(Failovers++);
        await Stop(Failovers);
        await Run("mv", $"{FolderOf(Failovers)}/standby.signal", $"{FolderOf(Failovers)}/recovery.signal");
        await Start(Failovers, $"-c restore_command='cp {log}/%f %p' -c recovery_target_action=promote -c '{target}'");
        await Polling.Until("the end of the recovery", () => Execute("SELECT pg_is_in_recovery()"), static result => result == "f");
        Address.Target = Ports[Failovers];
    }

    private static string Program(string name) => Path.Combine(PostgreSqlServer.Programs!, name);

    /// <summary>The server refuses to run as root.</summary>
    private static async Task<ProcessResult> Run(params string[] words)
    {
        string[] command = Environment.IsPrivilegedProcess ? ["runuser", "-u", "postgres", "--", .. words] : words;
        return (await new ProcessLauncher(command[0], command[1..]) { Folder = "/" }.Run(Polling.DefaultTimeout)).EnsureSuccess();
    }

    private string FolderOf(int server) => $"{_folder}/{server}";

    private async Task Start(int server, string options)
    {
        await Run(
            Program("pg_ctl"), "start", "-D", FolderOf(server), "-l", $"{FolderOf(server)}.log", "-t", "120",
            "-o", $"-h 127.0.0.1 -p {Ports[server]} -k '' -c fsync=off -c shared_buffers=16MB {options}");
        _started.Add(server);
    }

    private async Task Stop(int server)
    {
        _started.Remove(server);
        await Run(Program("pg_ctl"), "stop", "-D", FolderOf(server), "-m", "immediate");
    }
}
