using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Benchmarks.Reports;
using Akka.Smr.Benchmarks.Standby;
using Akka.Smr.Byzantine;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Benchmarks;

/// <summary>
/// Compares four validators with a Raft group of four, and with the rate that their signatures alone allow. All run in this process, with
/// the real transports and storage, and take turns. The callers share one client on a fifth node.
/// <code>byzantine [--rows latency,throughput] [--rounds 3] [--seconds 3] [--folder PATH]</code>
/// </summary>
internal sealed class ByzantineBenchmark(Options options, bool isDelayed) : IAsyncDisposable
{
    private const int Members = 4;
    private const int Callers = 256;
    private static readonly TimeSpan OneWay = TimeSpan.FromMilliseconds(20);

    private readonly DirectoryInfo _folder = Directory.CreateDirectory(Path.Combine(options.Folder, $"smr-bft-{Environment.ProcessId}"));
    private readonly DelayedLink _link = new(OneWay);
    private readonly SigningKey _key = SigningKey.Generate("client");
    private readonly List<ActorSystem> _systems = [];
    private readonly TimeSpan _duration = options.Seconds("seconds", 3);
    private readonly int _rounds = options.Number("rounds", 3);

    public static async Task Run(string[] args)
    {
        var options = new Options(args, "rows", "rounds", "seconds", "folder");
        foreach (var row in options.Choices("rows", ["throughput", "latency"]))
        {
            await using var benchmark = new ByzantineBenchmark(options, isDelayed: row == "latency");
            await benchmark.Measure();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(static system => system.Terminate()));
        _link.Dispose();
        _folder.Delete(recursive: true);
    }

    private double Median(IEnumerable<double> values) => values.Order().ElementAt(_rounds / 2);

    private static async Task<double> Rate(int callers, TimeSpan duration, Func<Task<SmrResult<long>>> execute)
    {
        var (clock, done) = (Stopwatch.StartNew(), 0);
        await Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            for (; clock.Elapsed < duration; Interlocked.Increment(ref done))
                (await execute()).ValueOrThrow();
        }));
        return done / clock.Elapsed.TotalSeconds;
    }

    private async Task Measure()
    {
        var raft = StartRaft();
        using var client = await StartValidators();
        var (callers, rates) = (isDelayed ? 1 : Callers, new List<(double Byzantine, double Raft, double Signatures)>());
        await Rate(callers, isDelayed ? _duration : 5 * _duration, Execute);
        await Rate(callers, _duration, ExecuteOnRaft);
        for (var round = 0; round < _rounds; round++)
        {
            rates.Add((await Rate(callers, _duration, Execute), await Rate(callers, _duration, ExecuteOnRaft), SignatureRate()));
            Console.WriteLine(
                $"{rates[^1].Byzantine,10:N1} validators{rates[^1].Raft,10:N1} Raft{rates[^1].Signatures,8:N0} signatures, per s");
        }

        var byzantine = Median(rates.Select(static rate => rate.Byzantine));
        if (isDelayed)
        {
            Findings.Add([new Finding("Byzantine command, in one-way delays of 20 ms", 1 / byzantine / OneWay.TotalSeconds, "", 6, true)]);
            return;
        }

        await _systems[0].Terminate();
        var degraded = await Rate(callers, _rounds * _duration, Execute);
        Findings.Add(
        [
            new Finding(
                "Byzantine throughput to signatures alone", Median(rates.Select(one => one.Byzantine / one.Signatures)), "", 0.5, false),
            new Finding("Byzantine throughput with one validator down, to all running", degraded / byzantine, "", 0.7, false),
        ]);

        Task<SmrResult<long>> Execute() => client.Execute<long>(new Increase(1));
        Task<SmrResult<long>> ExecuteOnRaft() => raft.Execute<long>(new Increase(1));
    }

    /// <summary>One signature and four verifications for each command, on all cores. Votes and replies are not counted.</summary>
    private double SignatureRate()
    {
        const int Commands = 2000;
        var (request, clock) = (new byte[200], Stopwatch.StartNew());
        Parallel.For(0, Commands, _ =>
        {
            var signature = _key.Sign(request);
            for (var i = 0; i < Members; i++)
                _key.PublicKey.Verify(request, signature);
        });
        return Commands / clock.Elapsed.TotalSeconds;
    }

    private List<(int Node, int Link)> Routes(int count)
    {
        var routes = FreePorts.Take(2 * count).Chunk(2).Select(ports => (Node: ports[0], Link: ports[isDelayed ? 1 : 0])).ToList();
        if (isDelayed)
            routes.ForEach(route => _link.Expose(route.Link, route.Node, isStandby: false));
        return routes;
    }

    private SmrClient StartRaft()
    {
        var routes = Routes(Members + 1);
        _systems.AddRange(routes.Select(route => ActorSystem.Create("bench", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{route.Node}} }
            {{(isDelayed ? string.Join('\n', LinkTransport.Settings(routes)) : "")}}
            akka.smr.groups.raft.members = "{{string.Join(',', routes[..Members].Select(one => $"akka.tcp://bench@127.0.0.1:{one.Node}"))}}"
            akka.smr.groups.raft.request-timeout = 60 s
            akka.persistence {
              log.folder = "{{_folder.FullName.Replace('\\', '/')}}/{{route.Node}}"
              journal.plugin = akka.persistence.journal.log
              snapshot-store.plugin = akka.persistence.snapshot-store.files
            }
            """).WithFallback(LogPersistence.DefaultConfig).WithFallback(SmrDefaults.Config))));
        _systems[..Members].ForEach(static system => Smr.Get(system).Start("raft", Props.Create<Sum>()));
        Smr.Get(_systems[^1]).StartProxy("raft");
        return Smr.Get(_systems[^1]).Client("raft");
    }

    private async Task<ByzantineClient> StartValidators()
    {
        var (routes, config) = (Routes(Members), Validator.Config.WithFallback("akka.loglevel = OFF"));
        _systems.InsertRange(0, Enumerable.Range(0, Members + 1).Select(_ => ActorSystem.Create("validator", config)));
        var validators = routes.Select(
            (route, i) => new ValidatorEndpoint(Validator.CreateKey(Folder(i), $"v{i}"), new Uri($"https://127.0.0.1:{route.Link}")));
        var genesis =
            Genesis.Create("bft", new() { Validators = [.. validators], Clients = [_key.PublicKey], Operators = [_key.PublicKey] });
        await Task.WhenAll(routes.Select((route, i) => Validator.Start(
            _systems[i], Props.Create<Sum>(), new() { Genesis = genesis, DataFolder = Folder(i), Listen = $"127.0.0.1:{route.Node}" })));
        return new ByzantineClient(_systems[Members], genesis, _key) { Timeout = TimeSpan.FromMinutes(1) };

        string Folder(int validator) => Path.Combine(_folder.FullName, $"v{validator}");
    }

    internal sealed record Increase(long Amount);

    private sealed class Sum : StateMachineActor<long>
    {
        public Sum()
            : base(0)
        {
            Command<Increase>(static (sum, increase) => (sum + increase.Amount, sum + increase.Amount));
            Snapshot(static state => state, static saved => saved);
        }
    }
}
