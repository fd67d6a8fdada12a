using System.Text;
using Akka.Actor;
using Akka.Smr.Product.Simulation.Oracle;
using Akka.Smr.Product.Simulation.Workloads.Lists;
using Akka.Smr.Topics;
using Akka.Smr.Topics.Batches;
using Akka.Smr.Topics.Protos;
using Akka.Streams.Dsl;

namespace Akka.Smr.Product.Simulation.Workloads.Topics;

/// <summary>
/// Stores each list as the records of a key. Several nodes process those records into a copy, which a projection reads, and into a
/// compacted topic, which must end with the last value of each list. Its compaction is turned off and on again. Some records are
/// written in transactions.
/// </summary>
internal sealed class TopicWorkload : ListWorkload
{
    private const string Input = "lists", Copy = "copy", Latest = "latest";
    private const int Partitions = 3;

    private static readonly TopicOptions Compacted = new() { Compact = true, CompactionLag = TimeSpan.Zero };

    private readonly Dictionary<Host, (int Starts, Task Run)> _processors = [];

    public TopicWorkload(IRun run)
        : base(run, listsPerPart: 4, new Part(ReplicatedTopics.DefaultName)) =>
        Projections.Add(new Projection(Clients, "the copy", Records));

    public override string Settings(Host host) => $$"""
        akka.smr.topics { delivery-timeout = 4 s, session-timeout = 4 s }
        akka.smr.groups.topics.tables.overlay-bytes = {{PerNode(host, "overlay", 4096, 1 << 20)}}
        """;

    public override void Start(Host host) => ClientOf(host);

    protected override Task Operate(Host host, ListId list)
    {
        if (Random.Chance(0.1))
            Process(host);
        if (Random.Chance(0.05))
            Clients.Watch(SetCompaction(ClientOf(host), isOn: Random.Chance(0.5)));
        return Random.Next(10) switch
        {
            < 3 => Read(host, list),
            3 => ReadLocally(host, list),
            4 => Transact(host, [list, Random.Pick(Lists)]),
            _ => Task.WhenAll(
                Enumerable.Range(0, 1 + Random.Next(3)).Select(_ => Write(host, list, new(list.Name, [Clients.NextValue()])))),
        };
    }

    protected override async Task<Answer> SendAppend(Host host, ListId list, Append append)
    {
        var client = ClientOf(host);
        try
        {
            await client.Send(new TopicRecord(Input, list.Name, BitConverter.GetBytes(append.Values[0])) { Partition = PartitionOf(list) });
            return new Answer(SmrOutcome.Done);
        }
        catch (TopicException unknown) when (unknown.Error == TopicError.UnknownTopicOrPartition)
        {
            // A fork can lose the topics themselves.
            return await TryCreate(client) ? await SendAppend(host, list, append) : Answers.Of(Unavailable(unknown));
        }
        catch (AkkaException failure)
        {
            return Answers.Of(failure);
        }
    }

    protected override Task<Answer> SendRead(Host host, ListId list, ReadConsistency consistency) => Fetch(host, Input, list, consistency);

    protected override (string Check, string Detail)? Unsettled(IReadOnlyDictionary<ListId, int[]> final)
    {
        Process(Server);
        Await(SetCompaction(ClientOf(Server), isOn: true));
        return base.Unsettled(final) ?? Problem(
            Violations.Reader,
            from list in final
            let kept = Await(Fetch(Server, Latest, list.Key, ReadConsistency.Linearizable))
            where !kept.IsDone || !kept.Lists[0]!.SequenceEqual(list.Value.TakeLast(1))
            select $"The compacted topic has {kept} for {list.Key}, whose last value is {list.Value.LastOrDefault()}.");
    }

    protected override void Check(IReadOnlyDictionary<ListId, int[]> final)
    {
        var gateway = ClientOf(Server).Gateway;
        foreach (var offset in Await(gateway.Retry(() => gateway.Consumers.Offsets(TopicTransaction.Group), default)))
        {
            if (final.TryGetValue(ListOf(offset.Metadata)!, out var values) && !values.Contains((int)offset.Offset))
                Run.Fail(Violations.ImpossibleRead, $"A transaction has committed the offset {offset.Offset} without its records.");
        }
    }

    private static TopicsClient ClientOf(Host host) => ReplicatedTopics.Get(host.System).Client();

    private static int PartitionOf(ListId list) => list.Name[^1] % Partitions;

    private static SmrRejectedException Unavailable(Exception cause) => new(SmrRejection.Unavailable, cause.Message);

    private static async Task<bool> TryCreate(TopicsClient client)
    {
        try
        {
            await client.Create(Latest, Partitions, Compacted);
            await client.Create(Copy, Partitions);
            await client.Create(Input, Partitions);
            return true;
        }
        catch (AkkaException)
        {
            return false;
        }
    }

    /// <summary>Returns false if it has failed. Compaction is turned off only once all topics exist.</summary>
    private static async Task<bool> SetCompaction(TopicsClient client, bool isOn)
    {
        try
        {
            await client.Describe(Input);
            await client.Alter(Latest, options: Compacted with { Compact = isOn });
            return true;
        }
        catch (AkkaException)
        {
            return false;
        }
    }

    /// <summary>Reads a whole partition in one query, because the oracle needs atomic reads.</summary>
    private static async Task<Answer> Fetch(Host host, string topic, ListId list, ReadConsistency consistency)
    {
        var client = ClientOf(host);
        var query = new Fetch { MaxBytes = client.Gateway.MaxBatchBytes };
        query.Partitions.Add(new PartitionPosition { Topic = topic, Partition = PartitionOf(list) });
        query.Partitions.Add(new PartitionPosition(query.Partitions[0]) { Isolation = Isolation.ReadUncommitted, MaxBytes = 1 });
        var result = await client.Group.Query<Fetched>(query, consistency);
        if (!result.IsDone)
            return new Answer(result.Outcome) { Rejection = result.Rejection, Unknown = result.Unknown, Detail = result.Detail };

        // An open transaction holds back the acknowledged records after it.
        if (consistency == ReadConsistency.Linearizable && result.Value!.Partitions[1] is { HasStable: true } all && all.Stable < all.End)
            return Answers.Of(new SmrRejectedException(SmrRejection.Unavailable, "A transaction is open."));
        var values = result.Value!.Partitions[0].Batches.SelectMany(static batch => new RecordBatch(batch.Span).Records())
            .Where(record => Encoding.UTF8.GetString(record.Key!) == list.Name).Select(static record => BitConverter.ToInt32(record.Value));
        return new Answer(SmrOutcome.Done, values.ToArray());
    }

    private Task<Attempt> Transact(Host host, ListId[] lists)
    {
        var steps = lists.Distinct().Select(list => new Step(list, Clients.NextValue())).ToList();
        var byPartition = steps.ToLookup(static step => PartitionOf(step.List));
        return Clients.Send(
            host, new Operation("transaction", steps),
            through => new TopicTransaction(Run, Clients, ClientOf(through).Gateway).Append(Input, byPartition));
    }

    private void Process(Host host)
    {
        if (_processors.TryGetValue(host, out var running) && running.Starts == host.Starts && !running.Run.IsCompleted)
            return;
        Clients.Watch((_processors[host] = (host.Starts, RunProcessor())).Run);

        async Task RunProcessor()
        {
            try
            {
                await ClientOf(host).Process(Input, "copier", static record =>
                {
                    var output = new TopicRecord(Copy, record.Key, record.Value) { Partition = record.Partition };
                    return [output, output with { Topic = Latest }];
                });
            }
            catch (AkkaException failure) when (failure is TopicException { Error: TopicError.UnknownTopicOrPartition }
                or SmrRejectedException { Reason: SmrRejection.NodeLeaving } or SmrUnknownOutcomeException)
            {
                Run.Count($"processor got {failure.GetType().Name}");
            }
        }
    }

    private Source<ReadEvent, NotUsed> Records(Host host, object? last, bool acceptsTrimmed)
    {
        var position = (TopicPosition?)last ?? TopicPosition.Start;
        return ClientOf(host).Read(Copy, position)
            .Select(record => new ReadEvent(
                ListOf(record.KeyText!), BitConverter.ToInt32(record.Value), $"{record.Partition}/{record.Offset}",
                position = position.After(record)))
            .SelectError(static failure => (failure as TopicException)?.Error switch
            {
                TopicError.UnknownTopicOrPartition => Unavailable(failure),
                TopicError.RecordsLost => new SmrCommandFailedException(failure.Message, 0),
                _ => failure,
            });
    }
}
