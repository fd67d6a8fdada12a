using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Smr;
using Akka.Smr.Deployment;
using Akka.Smr.Observability;
using KeyValue.Http;
using KeyValue.Options;
using KeyValue.Store;
using KeyValue.TestHooks;

namespace KeyValue.Hosting;

/// <summary>Runs one node in this process: the actor system, its replica of the store, and the HTTP server.</summary>
internal static class NodeHost
{
    /// <summary>If a graceful shutdown takes longer than this, the process exits without completing it.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Runs the node until a shutdown is requested or a fatal fault occurs. Returns the exit code.</summary>
    public static async Task<int> Run(NodeOptions options)
    {
        PrepareStorage(options);
        var shutdown = new ShutdownSignal();
        using var terminate = StopOn(PosixSignal.SIGTERM, shutdown);
        using var interrupt = StopOn(PosixSignal.SIGINT, shutdown);
        if (options.StopsAtEndOfInput)
            _ = Task.Run(() => ShutDownAtEndOfInput(shutdown));

        using var system = StartSystem(options);
        _ = system.WhenTerminated.ContinueWith(
            _ => shutdown.Request(ExitCode.Quarantined, "The actor system terminated unexpectedly. Restart the node."),
            TaskScheduler.Default);
        // Subscribe before the replica starts, so that no event is missed.
        var watcher = system.ActorOf(Props.Create(() => new ReplicaEventListener(shutdown, () => FindCorruption(options))), "watcher");
        system.EventStream.Subscribe(watcher, typeof(SmrEvent));
        Cluster.Get(system).RegisterOnMemberUp(() => Console.WriteLine("up in the cluster"));

        var client = StartStore(options, system);
        var http = await HttpServer.Start(options, system, client).ConfigureAwait(false);
        await using var closing = http.ConfigureAwait(false);
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceUnbind, "http", http.Stop);
        Console.WriteLine($"{options.Node} serves http://{options.Http}");

        var exitCode = await shutdown.Requested.ConfigureAwait(false);
        await Leave(system).ConfigureAwait(false);
        return exitCode;
    }

    private static void PrepareStorage(NodeOptions options)
    {
        try
        {
            Directory.CreateDirectory(options.Data);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new StorageException(ExitCode.DiskFault, $"{options.Data}: {failure.Message}");
        }

        if (options.Postgres is { } postgres)
        {
            PostgresServer.RequireDurability(postgres);
            return;
        }

        // The embedded journal performs its own checks.
        if (!options.UsesSqlite)
            return;
        SqliteFile.RequireDurability(NodeConfiguration.JournalOf(options));
        SqliteFile.RequireDurability(NodeConfiguration.SnapshotsOf(options));
    }

    private static string? FindCorruption(NodeOptions options) =>
        options.UsesSqlite
            ? SqliteFile.FindCorruption(NodeConfiguration.JournalOf(options))
                ?? SqliteFile.FindCorruption(NodeConfiguration.SnapshotsOf(options))
            : null;

    private static ActorSystem StartSystem(NodeOptions options)
    {
        try
        {
            return ActorSystem.Create(NodeConfiguration.SystemName, DurableSqlite.Setup(NodeConfiguration.Create(options)));
        }
        catch (Exception failure)
        {
            throw new OptionException($"Cannot start the actor system at {options.Akka}: {failure.GetBaseException().Message}");
        }
    }

    /// <summary>Replicates the store: starts a named group with its state machine, and returns the group's client.</summary>
    private static SmrClient StartStore(NodeOptions options, ActorSystem system)
    {
        try
        {
            var smr = Smr.Get(system);
            var machine = options.TestTables ? Props.Create<TableMachine>()
                : options.TestHooks ? Props.Create<HookedMachine>()
                : Props.Create<KeyValueMachine>();
            smr.Start(NodeConfiguration.Group, machine);
            return smr.Client(NodeConfiguration.Group);
        }
        catch (ConfigurationException error)
        {
            throw new OptionException(error.Message);
        }
    }

    private static PosixSignalRegistration StopOn(PosixSignal signal, ShutdownSignal shutdown) =>
        PosixSignalRegistration.Create(signal, context =>
    {
        context.Cancel = true;
        shutdown.Request(ExitCode.Success);
    });

    private static void ShutDownAtEndOfInput(ShutdownSignal shutdown)
    {
        while (Console.In.Read() >= 0)
        {
            // The input is ignored. Only its end matters.
        }

        shutdown.Request(ExitCode.Success);
    }

    /// <summary>Transfers leadership, completes the requests in flight, and leaves the cluster.</summary>
    private static async Task Leave(ActorSystem system)
    {
        try
        {
            await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(ShutdownTimeout)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            await Console.Error.WriteLineAsync("The graceful shutdown timed out. The other nodes will detect that this node is gone.")
                .ConfigureAwait(false);
        }
    }
}
