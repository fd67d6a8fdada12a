using Akka.Actor;
using Akka.Smr.StateMachines;

namespace Akka.Smr.TestKit.Scenarios.Sites.Leases;

/// <summary>A counter at two sites. It records everything by which a node affects the outside world, with the simulation's time.</summary>
internal sealed class LeasedLedger
{
    public const string Group = "ledger";

    public LeasedLedger(SimulatedWorld world, int thirdSiteNodes, Func<string, string>? more = null)
    {
        Sites = new SimulatedSites(world, Group, node =>
        {
            Action<string> record = kind => Outputs.Add((node.Name, kind, world.Now));
            node.System.ActorOf(Props.Create(() => new Outside(record)), "outside");
            Smr.Get(node.System).Start(Group, Props.Create<Machine>(), Props.Create(() => new Outside(record)));
        }, thirdSiteNodes, more);
        Serve("e1");
        Sites.RunFor(2);
    }

    public SimulatedSites Sites { get; }

    /// <summary>The acknowledged commands, answered reads, started effects and sent messages.</summary>
    public List<(string Node, string Kind, TimeSpan At)> Outputs { get; } = [];

    public SmrClient Client(string node) => Smr.Get(Sites.World[node].System).Client(Group);

    public SmrResult<long> Increment(string node) => Sites.Await(Client(node).Execute<long>(new Add()));

    public SmrResult<long> Read(string node, ReadConsistency consistency = ReadConsistency.Linearizable) =>
        Sites.Await(Client(node).Query<long>(new Get(), consistency));

    /// <summary>Repeats a command until it is acknowledged.</summary>
    public void Serve(string node)
    {
        for (var attempt = 0; Increment(node) is { IsDone: false } result; attempt++)
        {
            Xunit.Assert.True(attempt < 10, result.Detail);
            Sites.RunFor(1);
        }
    }

    /// <summary>Starts a timer with side effects, and sends commands and reads through the nodes for the rest of the simulation.</summary>
    public void Load(params string[] nodes)
    {
        Xunit.Assert.True(Sites.Await(Client(nodes[0]).Execute<long>(new StartTimer())).IsDone);
        Send();

        void Send()
        {
            foreach (var node in nodes.Where(node => Sites.World[node].State == NodeState.Running))
            {
                Record(node, "command", Client(node).Execute<long>(new Add()));
                Record(node, "read", Client(node).Query<long>(new Get(), ReadConsistency.Linearizable));
                Record(node, "lease read", Client(node).Query<long>(new Get(), ReadConsistency.Lease));
            }

            Sites.World.After(TimeSpan.FromMilliseconds(200), "load", Send);
        }
    }

    /// <summary>Returns the kinds of the outputs of a site after a time, sorted.</summary>
    public string[] KindsAfter(TimeSpan time, string[] site) =>
    [
        .. Outputs.Where(output => output.At > time && site.Contains(output.Node)).Select(static output => output.Kind).Distinct()
            .Order(StringComparer.Ordinal),
    ];

    private void Record(string node, string kind, Task<SmrResult<long>> call) => _ = call.ContinueWith(
        done =>
        {
            if (done.Result.IsDone)
                Outputs.Add((node, kind, Sites.World.Now));
        }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

    internal sealed record Add;

    internal sealed record Get;

    internal sealed record StartTimer;

    internal sealed record Fire;

    internal sealed record Finished;

    private sealed class Machine : StateMachineActor
    {
        private long _count;

        public Machine()
        {
            Command<Add>(_ => ++_count);
            Command<StartTimer>(_ =>
            {
                Timers.StartPeriodicTimer("fire", new Fire(), TimeSpan.FromMilliseconds(500));
                return _count;
            });
            Command<Fire>(fire =>
            {
                Effects.Run(fire);
                Effects.Tell("/user/outside", fire);
                return null;
            });
            Command<Finished>(_ => null);
            Command<EffectGivenUp>(_ => null);
            Query<Get>(_ => _count);
            Snapshot(() => _count, count => _count = count);
        }
    }

    private sealed class Outside(Action<string> record) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            record(message is EffectCall ? "effect" : "message");
            if (message is EffectCall)
                Sender.Tell(new Finished());
        }
    }
}
