using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Events;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Regions;

/// <summary>The base of the workloads whose lists are aggregates. It has the requests to single aggregates.</summary>
internal abstract class RegionWorkload : ListWorkload
{
    private readonly Dictionary<ListId, (int Number, long Sequence)> _sessions = [];
    private readonly Dictionary<(Host Host, string Region), IActorRef> _regions = [];
    private readonly EndedAggregates _ended;

    protected RegionWorkload(IRun run, int listsPerPart, params Part[] parts)
        : base(run, listsPerPart, parts) =>
        (Keys, _ended) = (new IdempotencyKeys(Clients, parts[0].Name), new EndedAggregates(Clients, Ask));

    protected IdempotencyKeys Keys { get; }

    protected IEnumerable<string> Regions => Parts.Where(static part => part.IsRegion).Select(static part => part.Name);

    /// <inheritdoc cref="AggregateRelease.Failures" />
    protected virtual FailingFollowUps? Failures => null;

    protected override bool AppendsWithOneCommand => true;

    public override string Settings(Host host) => string.Concat(Regions.Select(region => $$"""
        akka.smr.regions.{{region}} {
          state = {{Run.Choose($"{region} state", "memory", "disk")}}
          awake-aggregates = {{PerNode(host, "awake", 1, 1000)}}
          transactions.lock-timeout = {{PerNode(host, "lock timeout", 300, 1000, 3000)}} ms
          group {
            {{Keys.Settings}}
            {{EffectWorker.Settings}}
            max-inflight-batches = {{PerNode(host, "batches", 1, 2, 16)}}
            raft.max-append-hold = {{PerNode(host, "hold", 0, 10, 10)}} ms
            tables.overlay-bytes = {{PerNode(host, "overlay", 4096, 1 << 20)}}
            {{GroupSettings(host)}}
          }
        }

        """));

    public override void Start(Host host)
    {
        var entropy = Run.World.RandomOf($"handlers of {host} {host.Starts}");
        var release = new AggregateRelease(host.Release, Clients, entropy) { Failures = host.IsClone ? null : Failures };
        foreach (var region in Regions)
        {
            var settings = RegionSettings.Create(region, host.System.Settings.Config);
            _regions[(host, region)] = host.IsClient
                ? host.Smr.StartAggregatesProxy(settings)
                : host.Smr.StartAggregates(settings, release.Props, effects: EffectWorker.PropsOn(host, Clients));
        }
    }

    protected IActorRef RegionOn(Host host, string region) => _regions[(host, region)];

    protected Task<Answer> Ask(Host host, ListId list, object message) => Answers.Of(
        RegionOn(host, list.Part).AskWithoutTimeout<Numbers>(host.System, new ShardingEnvelope(list.Name, message)));

    /// <summary>Returns further settings of the shards.</summary>
    protected virtual string GroupSettings(Host host) => "";

    protected override Task Operate(Host host, ListId list) => Random.Next(12) switch
    {
        0 when Random.Chance(0.2) => InPlaceOf(ticks: 4, EvictReplies(list, WriteInSession)),
        1 when Random.Chance(0.4) => InPlaceOf(ticks: 5, _ended.EndAndReuse(list.Part)),
        < 2 => Write(host, list, Clients.NextAppend(list)),
        < 4 => WriteInSession(list),
        4 when !Keys.AreRetained && Random.Chance(0.5) => InPlaceOf(ticks: 4, Keys.RetryPastExpiry((through, append, key) =>
            Ask(through, list with { Name = append.List }, new SmrKeyedCommand(append, key)))),
        < 7 => WriteWithKey(host, list, Clients.NextAppend(list)),
        < 9 => Clients.RetryOld(),
        9 => Keys.LookUp(host, (owner, key) => host.Smr.LookUpKey(owner.Part, owner.Name, key)),
        10 => ReadLocally(host, list),
        _ => Read(host, list),
    };

    protected override Task<Answer> SendAppend(Host host, ListId list, Append append) => Ask(host, list, append);

    protected override Task<Answer> SendRead(Host host, ListId list, ReadConsistency consistency) =>
        Ask(host, list, new SmrQuery(new ReadList(list.Name), consistency));

    protected override (string Check, string Detail)? Unsettled(IReadOnlyDictionary<ListId, int[]> final) => base.Unsettled(final)
        ?? Problem(Violations.Ended, _ended.Differences(list => Await(SendRead(Server, list, ReadConsistency.Linearizable))))
        ?? Problem(Violations.DroppedWork, _ended.DroppedWork(region => Await(Server.Smr.Region(region).GetSetAsideWork()).Value));

    /// <summary>Adds a reader of a region's feeds.</summary>
    protected void Project(string region, Action<AggregateEvent>? onEvent = null)
    {
        Projections.Add(new Projection(Clients, $"the feeds of {region}", Open) { Covers = list => list.Part == region });

        Source<ReadEvent, NotUsed> Open(Host host, object? last, bool acceptsTrimmed)
        {
            var (after, options) = ((RegionEvent?)last, new EventStreamOptions { FailIfTrimmed = !acceptsTrimmed });
            var timestamps = Random.Chance(0.5) ? after?.PlaceTimestamps : null;
            return host.Smr.AggregateEvents(region, after?.Places, options, timestamps).Select(read =>
            {
                onEvent?.Invoke(read.Happened);
                var value = ((Appended)read.Happened.Event).Value;
                return new ReadEvent(ListOf(read.Happened.AggregateId), value, $"{read.Shard}:{read.Offset}", read);
            });
        }
    }

    private Task WriteWithKey(Host host, ListId list, Append append) => Keys.Send(
        host,
        ClientPool.CommandOf("keyed command", list, append),
        (through, key) => Ask(through, list, new SmrKeyedCommand(append, key)));

    private Task WriteInSession(ListId list)
    {
        var append = Clients.NextAppend(list);
        var (number, sequence) = _sessions.GetValueOrDefault(list);
        _sessions[list] = (number, ++sequence);
        var operation = ClientPool.CommandOf($"command {sequence} of session {number}", list, append);
        return Clients.SendWithRetries(operation, async host =>
        {
            var answer = await Ask(host, list, new SmrCommand(append, $"{list.Name}-{number}", sequence));
            if (number == _sessions[list].Number && answer.Unknown == UnknownReason.SessionExpired)
                _sessions[list] = (number + 1, 0);
            return Answers.InSession(answer);
        });
    }
}
