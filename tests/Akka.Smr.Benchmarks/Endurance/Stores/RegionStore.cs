using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Smr.Aggregates;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Retries;

namespace Akka.Smr.Benchmarks.Endurance.Stores;

/// <summary>Lists in aggregates. A transaction appends to several copies of its list, and competes for one shared aggregate.</summary>
internal sealed class RegionStore(Smr smr) : IListStore
{
    private const string Region = NodeConfiguration.Region;
    private const int Copies = 3;

    private readonly IActorRef _region = smr.StartAggregates(Region, Props.Create<ListAggregate>());

    public async Task<Tail> Append(Call call)
    {
        var append = AppendValue.Of(call);
        if (call.Store == StoreKind.Aggregate)
            return await _region.Ask<Tail>(new ShardingEnvelope(append.List, append));
        var transaction = smr.Transaction().WithIdempotencyKey(Region, append.List, $"key-{call.Value}");
        foreach (var id in CopiesOf(call).Append("shared"))
            transaction = transaction.Execute(Region, id, append);
        return CommonTail(await transaction.Commit());
    }

    public async Task<Tail> Read(Call call) => call.Store == StoreKind.Aggregate
        ? await _region.Ask<Tail>(new ShardingEnvelope(call.ListName(), new GetTail(call.ListName())))
        : CommonTail(await smr.ReadTogether([.. CopiesOf(call).Select(static id => (Region, id, (object)new GetTail(id)))]));

    private static IEnumerable<string> CopiesOf(Call call) => Enumerable.Range(0, Copies).Select(copy => $"{call.ListName()}-{copy}");

    private static Tail CommonTail(TransactionResult result)
    {
        new SmrResult<bool> { Outcome = result.Outcome, Rejection = result.Rejection, Unknown = result.Unknown, Detail = result.Detail }
            .ValueOrThrow();
        var tails = Enumerable.Range(0, Copies).Select(result.Reply<Tail>).DistinctBy(static tail => tail.ToString()).ToList();
        return tails is [var tail] ? tail : throw new InvalidDataException($"A transaction is partly applied: {string.Join(", ", tails)}");
    }

    private sealed class ListAggregate : Aggregate<Tail>
    {
        public ListAggregate()
            : base(Tail.Empty)
        {
            Command<AppendValue>((_, append) => Persist(append).Reply(static after => after));
            Event<AppendValue>(static (tail, append) => tail.Append(append.Value));
            Query<GetTail>(static tail => tail);
        }
    }
}
