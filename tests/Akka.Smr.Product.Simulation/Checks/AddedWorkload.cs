using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Product.Simulation.Machines;
using Akka.Smr.Product.Simulation.Runner;
using Akka.Smr.Runtime.Dispatchers;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>A group or region that a release adds during the run. Once it is deployed, the other actions operate it too.</summary>
internal sealed class AddedWorkload(ProductRun run, Part part) : IWorkload
{
    private const string Id = "list";

    private readonly Dictionary<Host, IActorRef> _refs = [];
    private readonly List<int> _kept = [];
    private int _last;

    public Part Part => part;

    /// <summary>The nodes whose release lacks the part.</summary>
    public HashSet<Host> Without { get; } = [.. run.Hosts];

    public IReadOnlyList<Part> Parts => Without.Count == 0 ? [part] : [];

    public long Acknowledged { get; private set; }

    public void Start(Host host)
    {
        if (Without.Contains(host))
            return;
        _refs[host] = (part.IsRegion, host.IsClient) switch
        {
            (true, true) => host.Smr.StartAggregatesProxy(part.Name),
            (true, false) => host.Smr.StartAggregates(part.Name, Props.Create<NumberList>()),
            (false, true) => host.Smr.StartProxy(part.Name),
            (false, false) => host.Smr.Start(part.Name, ProbeMachine.Of(ProbeBuild.Correct)),
        };
    }

    public void Tick()
    {
    }

    public async Task<bool> Probe(Host host)
    {
        var number = ++_last;
        var write = Ask<int>(host, new AppendNumber(number));
        await ((Task)write).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!write.IsCompletedSuccessfully)
            return false;
        _kept.Add(number);
        Acknowledged++;
        return true;
    }

    /// <summary>The other workloads judge what a fork may lose.</summary>
    public void Forked(Fork fork) => _kept.Clear();

    public void Verify()
    {
        var lost = _kept.Except(run.Admin.Call("read", host => Ask<int[]>(host, new ReadNumbers()))).ToList();
        run.Require(lost.Count == 0, "added part: lost write", $"{part.Name} lacks {string.Join(' ', lost)}.");
    }

    private Task<T> Ask<T>(Host host, object message) =>
        _refs[host].AskWithoutTimeout<T>(host.System, part.IsRegion ? new ShardingEnvelope(Id, message) : message);

    private sealed class NumberList : Aggregate<AddedNumbers>
    {
        public NumberList()
        {
            Command<AppendNumber>((_, append) => Persist(new NumberAdded(append.Number)).Reply(static list => list.Numbers!.Length));
            Event<NumberAdded>(static (list, added) => new AddedNumbers([.. list.Numbers ?? [], added.Number]));
            Query<ReadNumbers>(static list => list.Numbers ?? Array.Empty<int>());
        }
    }
}

internal sealed record NumberAdded(int Number);

internal sealed record AddedNumbers(int[]? Numbers = null);
