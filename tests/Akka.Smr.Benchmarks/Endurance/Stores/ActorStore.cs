using Akka.Actor;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Retries;
using Akka.Smr.StateMachines;

namespace Akka.Smr.Benchmarks.Endurance.Stores;

/// <summary>Lists in a replicated actor that publishes events, written with and without idempotency keys.</summary>
internal sealed class ActorStore : IListStore
{
    private readonly SmrClient _client;

    public ActorStore(Smr smr)
    {
        smr.Start(NodeConfiguration.Group, Props.Create<ListMachine>());
        _client = smr.Client(NodeConfiguration.Group);
    }

    public async Task<Tail> Append(Call call) => (call.Store == StoreKind.KeyedActor
        ? await _client.ExecuteWithKey<Tail>(AppendValue.Of(call), $"{call.Writer}-{call.Value}")
        : await _client.Execute<Tail>(AppendValue.Of(call))).ValueOrThrow();

    public async Task<Tail> Read(Call call) => (await _client.Query<Tail>(new GetTail(call.ListName()))).ValueOrThrow();

    private sealed class ListMachine : StateMachineActor
    {
        private Dictionary<string, Tail> _lists = [];

        public ListMachine()
        {
            Command<AppendValue>(append =>
            {
                Publish(append);
                return _lists[append.List] = _lists.GetValueOrDefault(append.List, Tail.Empty).Append(append.Value);
            });
            Query<GetTail>(get => _lists.GetValueOrDefault(get.List, Tail.Empty));
            Snapshot(() => _lists, saved => _lists = saved);
        }
    }
}
