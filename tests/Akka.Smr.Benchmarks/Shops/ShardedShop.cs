using System.Text.Json;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Serialization;
using Akka.Smr.Benchmarks.Nodes;
using Akka.Smr.Benchmarks.Standby;

namespace Akka.Smr.Benchmarks.Shops;

/// <summary>
/// Runs the customers as persistent actors in Cluster.Sharding, and asks them. They are never passivated, take no snapshots, and answer
/// reads from memory. The node has System.Text.Json, and the dispatchers of <see cref="SmrDefaults.Config"/>.
/// </summary>
internal sealed class ShardedShop(NodeOptions options) : ShopNode(options)
{
    private const int Shards = 30;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private static readonly Dictionary<string, Type> Messages =
        new[] { typeof(PlaceOrder), typeof(OrderPlaced), typeof(OrderAccepted), typeof(GetCustomer), typeof(CustomerState) }
            .ToDictionary(static type => type.Name);

    private IActorRef _customers = ActorRefs.Nobody;

    protected override void Configure(AkkaConfigurationBuilder akka) => akka
        .WithCustomSerializer("orders", Messages.Values, static system => new OrdersSerializer(system))
        .WithShardRegion<CustomerActor>(
            Region,
            static id => Props.Create(() => new CustomerActor(id)),
            HashCodeMessageExtractor.Create(Shards, static _ => null),
            new ShardOptions { ShouldPassivateIdleEntities = false })
        .AddHocon("akka.cluster.min-nr-of-members = 3", HoconAddMode.Prepend)
        .AddHocon(SmrDefaults.Config, HoconAddMode.Append);

    protected override void Connect(ActorSystem system) => _customers = ActorRegistry.For(system).Get<CustomerActor>();

    protected override Task<bool> Place(ShardingEnvelope order) => Ask(order);

    protected override Task<bool> Read(string id) => Ask(new ShardingEnvelope(id, Get));

    private async Task<bool> Ask(ShardingEnvelope envelope)
    {
        try
        {
            return await _customers.Ask<object>(envelope, Timeout) is OrderAccepted or CustomerState;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    internal sealed class CustomerActor : ReceivePersistentActor
    {
        private CustomerState _state = new(0, 0, 0);

        public CustomerActor(string id)
        {
            PersistenceId = id;
            Recover<OrderPlaced>(placed => _state = _state.With(placed));
            Command<GetCustomer>(_ => Sender.Tell(_state));
            Command<PlaceOrder>(order => Persist(order.ToEvent(DateTimeOffset.UtcNow), placed =>
            {
                _state = _state.With(placed);
                Sender.Tell(new OrderAccepted(placed.Number));
            }));
        }

        public override string PersistenceId { get; }
    }

    private sealed class OrdersSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 4714;

        public override string Manifest(object o) => o.GetType().Name;

        public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes(obj, obj.GetType());

        public override object FromBinary(byte[] bytes, string manifest) => JsonSerializer.Deserialize(bytes, Messages[manifest])!;
    }
}
