using Akka.Actor;
using Akka.Persistence.Query;
using Akka.Smr.Events;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Groups;

/// <summary>Uses a state machine with timers, effects and events, through sessions, keys and bounded reads.</summary>
internal sealed class GroupWorkload : ListWorkload
{
    private readonly string _group;
    private readonly Props[] _versions;
    private readonly IdempotencyKeys _keys;
    private readonly Subscriber? _subscriber;
    private readonly bool _trimsFeed;
    private readonly int _padding;
    private (int Number, long Sequence) _session;

    private GroupWorkload(IRun run, string group, params Props[] versions)
        : base(run, listsPerPart: 4, new Part(group))
    {
        (_group, _versions, _keys) = (group, versions, new IdempotencyKeys(Clients, group));
        (_trimsFeed, _padding) = (run.Choose($"{group} trims its feed", false, false, true), run.Choose($"{group} padding", 0, 1000, 1000));
        _subscriber = run.Choose($"{group} has a subscription", false, true) ? new Subscriber(Clients, group) : null;
        Projections.Add(new Projection(Clients, $"the feed of {group}", Events)
        {
            MayBeTrimmed = _trimsFeed,
            IsAtLastEvent = true,
            Processed = (host, read) => _subscriber?.Processed(host, read),
        });
    }

    public static GroupWorkload InMemory(IRun run)
    {
        var workload = new GroupWorkload(run, "actor", Props.Create<ListMachine>(), Props.Create<SecondListMachine>());
        workload.Clients.MaySendNotices(workload._group);
        return workload;
    }

    public static GroupWorkload InTables(IRun run) =>
        new(run, "table", Props.Create<FirstTableMachine>(), Props.Create<SecondTableMachine>());

    protected override bool AppendsWithOneCommand => true;

    public override string Settings(Host host) => $$"""
        akka.smr.groups.{{_group}} {
          {{_keys.Settings}}
          {{EffectWorker.Settings}}
          feed.max-events = {{(_trimsFeed ? 20 : 0)}}
          compute-threads = {{(Run.Choose($"{_group} has workers", false, true, true) ? PerNode(host, "workers", 0, 2, 8) : 0)}}
          max-inflight-batches = {{PerNode(host, "batches", 1, 2, 16)}}
          snapshot-chunk-bytes = {{PerNode(host, "chunks", 1024, 1024, 65536)}}
          snapshot-window-chunks = {{PerNode(host, "window", 1, 1, 8)}}
          raft.snapshot-after-entries = {{PerNode(host, "snapshots", 8, 20, 100)}}
          raft.trailing-entries = {{PerNode(host, "trailing", 0, 0, 30)}}
          tables.overlay-bytes = {{PerNode(host, "overlay", 1024, 4096, 1 << 20)}}
          tables.kept-checkpoints = {{PerNode(host, "checkpoints", 2, 32)}}
          tables.keys-above-bytes = {{(Run.Choose($"{_group} has key files", false, true, true) ? PerNode(host, "keys", 0, 1, 1, 400) : 0)}}
          rollback-checkpoint-bytes = {{PerNode(host, "rollback", 600, 1 << 20, 1 << 20)}}
        }
        """;

    public override void Start(Host host) => _ = host.IsClient
        ? host.Smr.StartProxy(_group)
        : host.Smr.Start(_group, _versions[host.Release / 2], EffectWorker.PropsOn(host, Clients));

    protected override Task Operate(Host host, ListId list) => Random.Next(16) switch
    {
        0 when Random.Chance(0.2) => InPlaceOf(ticks: 4, EvictReplies(list, WriteInSession)),
        < 2 => Task.WhenAll(Enumerable.Range(0, 1 + Random.Next(4)).Select(_ => Write(host, list, NextAppend(list)))),
        < 5 => WriteInSession(list),
        5 when !_keys.AreRetained && Random.Chance(0.5) => InPlaceOf(ticks: 4, _keys.RetryPastExpiry(SendWithKey)),
        < 9 => WriteWithKey(host, list),
        < 11 => Clients.RetryOld(),
        11 => _keys.LookUp(host, (_, key) => host.Smr.Client(_group).LookUpKey(key)),
        12 => ReadAtOldIndex(host),
        13 => ReadLocally(host, list),
        _ => Read(host, list),
    };

    protected override Task<Answer> SendAppend(Host host, ListId list, Append append) =>
        AnswerOf(host.Smr.Client(_group).Execute<Numbers>(append));

    protected override async Task<Answer> SendRead(Host host, ListId list, ReadConsistency consistency) =>
        Answers.Of(await host.Smr.Client(_group).Query<Numbers>(new ReadList(list.Name), consistency));

    private static async Task<Answer> AnswerOf(Task<SmrResult<Numbers>> write)
    {
        var result = await write;
        return Answers.Of(result) with { Entry = (result.Index, result.Term) };
    }

    private Append NextAppend(ListId list) => Clients.NextAppend(list) with { Padding = _padding };

    private Task WriteWithKey(Host host, ListId list)
    {
        var append = NextAppend(list);
        return _keys.Send(host, ClientPool.CommandOf("keyed command", list, append), (through, key) =>
            SendWithKey(through, append, key));
    }

    private Task<Answer> SendWithKey(Host host, Append append, string key) =>
        AnswerOf(host.Smr.Client(_group).ExecuteWithKey<Numbers>(append, key));

    private Task WriteInSession(ListId list)
    {
        var (append, number, sequence) = (NextAppend(list), _session.Number, ++_session.Sequence);
        var operation = ClientPool.CommandOf($"command {sequence} of session {number}", list, append);
        return Clients.SendWithRetries(operation, async host =>
        {
            var answer = await AnswerOf(host.Smr.Client(_group).Execute<Numbers>(append, $"session-{number}", sequence));
            var hasEnded = answer.Unknown == UnknownReason.SessionExpired || answer.Rejection == SmrRejection.InvalidSession;
            if (number == _session.Number && (hasEnded || Random.Chance(0.05)))
                _session = (number + 1, 0);
            return Answers.InSession(answer);
        });
    }

    /// <summary>Reads with the index of any earlier write. The reply must include that write, or else the index must be lost.</summary>
    private async Task ReadAtOldIndex(Host host)
    {
        if (Clients.Log.Operations.FindAll(static one => one.Decided?.Answer is { IsDone: true, Entry.Index: > 0 }) is not [_, ..] writes)
            return;
        var write = Random.Pick(writes).Decided!;
        var (query, bound) = (new ReadList(write.Operation.Steps[0].List.Name), ReadBound.AtLeast(write.Answer.Entry.Index));
        var read = Answers.Of(await host.Smr.Client(_group).Query<Numbers>(query, bound));
        var histories = Clients.Log.Histories();
        if (read.IsDone
            ? !read.Lists[0].AsSpan().StartsWith(write.Answer.Lists[0])
            : read.Rejection == SmrRejection.NotHandled && histories.Binds(write, histories.Last))
            Run.Fail(Violations.Token, $"A read on {host} at {write.Answer.Entry} of {write.Operation} got {read} {read.Detail}");
    }

    private Source<ReadEvent, NotUsed> Events(Host host, object? last, bool acceptsTrimmed)
    {
        var after = (EventEnvelope?)last;
        var options = new EventStreamOptions { FailIfTrimmed = !acceptsTrimmed };
        var events = _subscriber?.Open(host, after, options)
            ?? host.Smr.Events(_group, after?.Offset, options, Random.Chance(0.5) ? after?.Timestamp : null);
        return events.Select(read =>
            new ReadEvent(ListOf(((Appended)read.Event).List), ((Appended)read.Event).Value, $"{read.SequenceNr}", read));
    }
}
