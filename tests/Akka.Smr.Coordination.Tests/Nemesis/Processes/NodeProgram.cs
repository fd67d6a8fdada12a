using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Coordination.Sessions;
using Akka.Smr.TestKit;

namespace Akka.Smr.Coordination.Tests.Nemesis.Processes;

/// <summary>
/// Runs a member of the store's group in its own process, with a client that repeatedly acquires a lock. The arguments are the member's
/// number, the ports of all members, and the data folder. Prints <c>held TOKEN TICKS</c> whenever the client believes that it holds the
/// lock, and <c>broken WHY</c> if an invariant is violated.
/// </summary>
internal static class NodeProgram
{
    public const string SystemName = "coordinated";
    public const string LockName = "lock";

    /// <summary>A short time to live, so that tests do not wait long after killing a holder.</summary>
    public static readonly SessionOptions ShortSession = new() { TimeToLive = TimeSpan.FromSeconds(2) };

    public static async Task Run(string[] arguments)
    {
        var (number, ports) = (int.Parse(arguments[0], CultureInfo.InvariantCulture), arguments[1].Split(',').Select(int.Parse).ToArray());
        var log = ConfigurationFactory.ParseString($$"""
            akka.persistence {
              log.folder = "{{arguments[2]}}"
              journal.plugin = akka.persistence.journal.log
              snapshot-store.plugin = akka.persistence.snapshot-store.files
            }
            """);
        using var system = ActorSystem.Create(
            SystemName, log.WithFallback(ConfigurationOf(ports[number], ports)).WithFallback(SmrDefaults.Config).WithFallback(
                LogPersistence.DefaultConfig));
        var coordination = Coordination.Get(system);
        using var answers = new StreamReader(Console.OpenStandardInput());
        var storage = new ParentProcessStorage(answers);

        // One process locks as etcd's clients do, in the same wait queue as the others.
        Func<Task<AcquiredLock?>> acquire = number == 0
            ? new EtcdStyleLock(coordination, LockName, ShortSession).Acquire
            : () => LockClient.Acquire(coordination.Lock(LockName, ShortSession));
        var client = new LockClient(coordination, acquire, storage, ReportHeld, new SeededRandom((ulong)Environment.ProcessId));
        try
        {
            await client.Run(() => storage.IsOver);
        }
        catch (Exception broken)
        {
            Console.WriteLine($"broken {broken.Message.ReplaceLineEndings(" ")}");
        }

        await system.WhenTerminated;
    }

    /// <summary>Returns the configuration of a node, with or without a replica.</summary>
    public static Config ConfigurationOf(int port, IEnumerable<int> members) => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          actor.provider = remote
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          smr.groups.coordination {
            members = [{{string.Join(", ", members.Select((member, i) => $"\"n{i + 1}=akka.tcp://{SystemName}@127.0.0.1:{member}\""))}}]
            raft.snapshot-after-entries = 500
          }
        }
        """);

    // All processes share this clock. Read it first: if the lock is held afterwards, it was also held at that time.
    private static void ReportHeld(AcquiredLock holding)
    {
        var now = Stopwatch.GetElapsedTime(0).Ticks;
        if (holding.IsHeld())
            Console.WriteLine($"held {holding.Token} {now}");
    }
}
