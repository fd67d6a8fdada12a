using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Log;
using Akka.Persistence.Sql;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Alternates between Akka.Persistence.Log and Akka.Persistence.Sql on SQLite every half second in one process, so that background load
/// affects both equally. Each actor has one client, which has it persist a 400-byte event and waits for the reply.
/// </summary>
internal static class JournalsInTurn
{
    private const int EventSize = 400;
    private const int Turns = 20;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(0.5);

    /// <summary>Prints a line for each journal and number of actors.</summary>
    /// <param name="folder">The folder for the files of both journals.</param>
    /// <param name="sqlite">Returns the configuration of Akka.Persistence.Sql for a file.</param>
    public static async Task Run(string folder, Func<string, Config> sqlite)
    {
        Console.WriteLine($"{"journals in turn",-28}{"actors",8}{"per second",14}{"p50",10}{"p99",10}{"CPU",10}");
        foreach (var actors in (int[])[1, 32])
        {
            var place = Directory.CreateDirectory(Path.Combine(folder, $"journals-in-turn-{Environment.ProcessId}-{actors}")).FullName;
            var embedded = ConfigurationFactory.ParseString(
                $"akka.persistence {{ log.folder = \"{place}\", journal.plugin = akka.persistence.journal.log }}");
            Side[] sides =
            [
                new("embedded", embedded.WithFallback(LogPersistence.DefaultConfig), actors),
                new("Akka.Persistence.Sql", sqlite(Path.Combine(place, "journal.db")).WithFallback(SqlPersistence.DefaultConfiguration),
                    actors),
            ];
            for (var turn = 0; turn < Turns; turn++)
            {
                foreach (var side in sides)
                    await side.Work(Turn, isMeasured: turn > 3);
            }

            foreach (var side in sides)
                await side.Report();
            Microsoft.Data.Sqlite.SqliteConnection.ClearAllPools();
            Directory.Delete(place, recursive: true);
        }
    }

    private sealed class Side(string name, Config config, int actors)
    {
        private readonly ActorSystem _system = ActorSystem.Create("turns", config.WithFallback("akka.loglevel = WARNING"));
        private readonly List<TimeSpan> _latencies = [];
        private IActorRef[]? _actors;
        private TimeSpan _processor;
        private TimeSpan _time;

        public async Task Work(TimeSpan turn, bool isMeasured)
        {
            _actors ??= [.. Enumerable.Range(0, actors).Select(i => _system.ActorOf(Props.Create(() => new Writer($"writer {i}"))))];
            var (started, before) = (Stopwatch.GetTimestamp(), Process.GetCurrentProcess().TotalProcessorTime);
            var latencies = await Task.WhenAll(_actors.Select(actor => Ask(actor, started, turn)));
            if (!isMeasured)
                return;
            _latencies.AddRange(latencies.SelectMany(static some => some));
            _processor += Process.GetCurrentProcess().TotalProcessorTime - before;
            _time += Stopwatch.GetElapsedTime(started);
        }

        public async Task Report()
        {
            await _system.Terminate();
            _latencies.Sort();
            var (p50, p99) = (_latencies[_latencies.Count / 2], _latencies[_latencies.Count * 99 / 100]);
            Console.WriteLine(
                $"{name,-28}{actors,8}{_latencies.Count / _time.TotalSeconds,14:N0}{p50.TotalMicroseconds,7:N0} "
                + $"us{p99.TotalMicroseconds,7:N0} us{_processor.TotalMicroseconds / _latencies.Count,7:N0} us");
        }

        private static async Task<List<TimeSpan>> Ask(IActorRef actor, long started, TimeSpan turn)
        {
            var latencies = new List<TimeSpan>();
            while (Stopwatch.GetElapsedTime(started) < turn)
            {
                var asked = Stopwatch.GetTimestamp();
                await actor.Ask<string>("write");
                latencies.Add(Stopwatch.GetElapsedTime(asked));
            }

            return latencies;
        }
    }

    private sealed class Writer(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnCommand(object message)
        {
            var client = Sender;
            Persist(new byte[EventSize], _ => client.Tell("written"));
        }

        protected override void OnRecover(object message)
        {
        }
    }
}
