namespace Akka.Smr.TestSupport.Processes;

/// <summary>A Pgpool-II with its default rules, which sends all statements that it may balance to the standby.</summary>
public sealed class Pgpool : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ChildProcess _process;

    private Pgpool(PrimaryAndStandby servers)
    {
        var ports = FreePorts.Take(2);
        var file = Path.Combine(_folder.Path, "pgpool.conf");
        Port = ports[0];
        File.WriteAllText(file, $"""
            backend_clustering_mode = 'streaming_replication'
            load_balance_mode = on
            listen_addresses = '127.0.0.1'
            port = {Port}
            pcp_listen_addresses = '127.0.0.1'
            pcp_port = {ports[1]}
            socket_dir = '{_folder.Path}'
            pcp_socket_dir = '{_folder.Path}'
            logdir = '{_folder.Path}'
            pid_file_name = '{_folder.Path}/pid'
            pool_passwd = ''
            num_init_children = 8
            sr_check_user = 'postgres'
            backend_hostname0 = '127.0.0.1'
            backend_port0 = {servers.PrimaryPort}
            backend_weight0 = 0
            backend_hostname1 = '127.0.0.1'
            backend_port1 = {servers.StandbyPort}
            backend_weight1 = 1

            """);
        _process = new ProcessLauncher(Program!, "--dont-detach", "--config-file", file).Start();
    }

    /// <summary>The path of the program, or null if it is not installed. Debian keeps it outside an ordinary user's PATH.</summary>
    public static string? Program { get; } = Programs.Find("pgpool") ?? Programs.Find("pgpool", "/usr/sbin");

    public int Port { get; }

    public static async Task<Pgpool> Start(PrimaryAndStandby servers)
    {
        var started = new Pgpool(servers);
        await started._process.WaitForLine("successfully started");
        return started;
    }

    /// <summary>A killed Pgpool-II would leave its shared memory behind.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Interrupt();
        await _process.WaitForExit();
        await _process.DisposeAsync();
        _folder.Dispose();
    }
}
