using Akka.Smr.Product.Simulation.Runner;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>
/// The workload of every run, on which the operators' mistakes are judged. With a standby it has two groups, and each write to one is
/// followed by a write to the other, which shows an inconsistent cut.
/// </summary>
internal sealed class ProbeWorkload(ProductRun run) : IWorkload
{
    public const string Group = "probe";

    private readonly SeededRandom _random = run.World.RandomOf(Group);
    private readonly ProbeHistory _history = new(run);
    private int _judgedForks;

    public IReadOnlyList<Part> Parts { get; } = run.Plan.Layout.HasStandby ? [new(Group), new("probe2")] : [new(Group)];

    public IReadOnlyList<ProbeWrite> Writes => _history.Writes;

    public long Acknowledged { get; private set; }

    public string Settings(Host host) => $$"""
        akka.smr.groups.{{Group}} {
          lease.duration = {{run.Choose("probe: read lease", 0, 0, 1500)}} ms
          raft.sleep-after = {{run.Choose("probe: sleep-after", 0, 0, 50)}} ms
          past-entries = {{run.Choose("probe: past-entries", 0, 100)}}
          storage-name = "{{run.Choose("probe: storage-name", "", Group)}}"
          snapshot-window-chunks = 2
        }
        """;

    public void Start(Host host)
    {
        foreach (var part in Parts)
            _ = host.IsClient ? host.Smr.StartProxy(part.Name) : host.Smr.Start(part.Name, ProbeMachine.Of(run.Fleet[host].Build));
    }

    public void Tick()
    {
        if (_random.Chance(0.5 / Parts.Count) && run.Pick(_random) is { } writer)
            _ = Probe(writer);
        if (_random.Chance(0.6) && _judgedForks == run.Forks.Count && _random.Pick(run.Hosts) is { IsRunning: true } reader)
            _ = _random.Chance(0.3) ? Observe(reader, _random.Pick(Parts).Name) : ProbeReads.Check(run, _history, _random, reader, Group);
    }

    public async Task<bool> Probe(Host host)
    {
        foreach (var part in _random.Shuffle(Parts))
        {
            if (!await Write(host, part.Name).ConfigureAwait(false))
                return false;
        }

        return true;
    }

    /// <summary>Sends one command. Returns true if it was acknowledged.</summary>
    public async Task<bool> Write(Host host, string group = Group)
    {
        var write = new ProbeWrite(group, _history.Writes.Count + 1, host.Name, run.World.Now);
        var command = new AppendNumber(write.Number, _random.Chance(0.03) ? new string('x', 20_000) : "");
        _history.Writes.Add(write);
        var result = await host.Smr.Client(group).Execute<int>(command).ConfigureAwait(false);
        (write.Result, write.AnsweredAt) = (result, run.World.Now);
        Acknowledged += result.IsDone ? 1 : 0;
        return result.IsDone;
    }

    /// <summary>Writes until a number of commands were acknowledged.</summary>
    public void WriteMany(int count, IReadOnlyList<Host>? through = null)
    {
        for (; count > 0; count--)
            run.Admin.Call("write", host => Write(host), static isDone => isDone ? null : "The probe cannot write.", through);
    }

    public int[] Read(Host host, ReadConsistency consistency, string group = Group) =>
        run.Admin.Done("read", _ => host.Smr.Client(group).Query<int[]>(new ReadNumbers(), consistency), [host]);

    /// <summary>Starts a linearizable read, which must have every write that was acknowledged before it.</summary>
    public void StartLinearizableRead(Host host) => _ = ProbeReads.CheckLinearizable(run, _history, host, Group);

    /// <summary>Records a local read, which the history must contain.</summary>
    public async Task Observe(Host host, string group)
    {
        // A changed handler's state can be read until the receipt arrives.
        var isSuspect = run.Hosts.Any(other => run.Fleet[other].IsSuspect);
        var read = await host.Smr.Client(group).Query<int[]>(new ReadNumbers(), ReadConsistency.Local).ConfigureAwait(false);
        if (read.IsDone && !isSuspect)
            _history.Reads.Add(new ProbeRead(group, host, run.World.Now, read.Value!));
    }

    public void Forked(Fork fork)
    {
        // A standby's replica serves only what a consistent promotion keeps. A node without one may have asked the former primary.
        _history.Reads.RemoveAll(read =>
            fork is not { Kind: ForkKind.Promotion, Damaged.Count: 0 } || read.Host.Site != run.Primary || read.Host.IsClient);
        Judge(fork);
        _judgedForks = run.Forks.Count;
        if (_history.Writes.FindLast(static write => write.IsLost) is not { Result.Index: var index } lost)
            return;
        var bounded = run.Admin.Call("read", host => host.Smr.Client(lost.Group).Query<int[]>(new ReadNumbers(), ReadBound.AtLeast(index)));
        run.Require(!bounded.IsDone, "probe: lost index is accepted", $"A read was served at the index of {lost}.");
    }

    public void Verify() => Judge(null);

    /// <summary>Judges the history, and checks that every replica of both sites gets the same state and events.</summary>
    private void Judge(Fork? fork)
    {
        var readAt = run.World.Now;
        var lists = Parts.ToDictionary(static part => part.Name, part => Read(run.Admin.Any(), ReadConsistency.Linearizable, part.Name));
        _history.Judge(lists, readAt, fork);
        foreach (var host in run.Hosts.Where(static host => !host.IsClient))
        {
            foreach (var (group, list) in lists)
            {
                run.Admin.Until("replicas agree", () =>
                    Read(host, ReadConsistency.Local, group).Take(list.Length).SequenceEqual(list) ? null : $"{group} differs on {host}.");
            }

            if (fork is null)
                CompareEvents(host, lists[Group]);
        }
    }

    private void CompareEvents(Host host, int[] list)
    {
        List<PublishedEvent> events = [];
        while (events.Count < list.Length)
        {
            events.AddRange(run.Admin.Call(
                "read events",
                _ => host.Smr.Client(Group).ReadEvents(events.LastOrDefault()?.Sequence ?? 0),
                page => page.Count > 0 ? null : $"{host} has {events.Count} of {list.Length} events.",
                [host]));
        }

        var numbers = events.Take(list.Length).Select(static published => ((AppendNumber)published.Event).Number).ToList();
        run.Require(numbers.SequenceEqual(list), "probe: events", $"{host} has {string.Join(' ', numbers)} for {string.Join(' ', list)}.");
    }
}
