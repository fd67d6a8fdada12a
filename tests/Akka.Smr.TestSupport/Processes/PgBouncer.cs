using System.Data.Common;

namespace Akka.Smr.TestSupport.Processes;

/// <summary>A PgBouncer in transaction mode, in front of one database.</summary>
public sealed class PgBouncer : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ChildProcess _process;

    private PgBouncer(string target)
    {
        var parts = new DbConnectionStringBuilder { ConnectionString = target };
        var port = FreePorts.Take(1)[0];
        var password = parts.TryGetValue("Password", out var text) ? $"password={text}" : "";
        var file = Path.Combine(_folder.Path, "pgbouncer.ini");

        // It refuses to run as root.
        File.WriteAllText(file, $"""
            [databases]
            * = host={parts["Host"]} port={(parts.TryGetValue("Port", out var own) ? own : 5432)} user={parts["Username"]} {password}
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            max_client_conn = 500
            server_login_retry = 0.1
            {(Environment.IsPrivilegedProcess ? "user = nobody" : "")}
            """);
        _process = new ProcessLauncher(Program!, file).Start();
        parts["Host"] = "127.0.0.1";
        parts["Port"] = port;
        ConnectionString = parts.ConnectionString;
    }

    /// <summary>The path of the program, or null if it is not installed. Debian keeps it outside an ordinary user's PATH.</summary>
    public static string? Program { get; } = Programs.Find("pgbouncer") ?? Programs.Find("pgbouncer", "/usr/sbin");

    public string ConnectionString { get; }

    /// <summary>Starts one for the server, role and database of a connection string.</summary>
    public static async Task<PgBouncer> Start(string target)
    {
        var started = new PgBouncer(target);
        await started._process.WaitForLine("process up");
        return started;
    }

    public void Dispose()
    {
        _process.Dispose();
        _folder.Dispose();
    }
}
