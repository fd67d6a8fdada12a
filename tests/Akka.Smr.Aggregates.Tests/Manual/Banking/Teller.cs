using Akka.Actor;
using Akka.Cluster.Sharding;

namespace Akka.Smr.Aggregates.Tests.Manual.Banking;

public static class Teller
{
    public static Task<int> DepositOnce(IActorRef accounts, string id, int amount, string key) =>
        accounts.Ask<int>(new ShardingEnvelope(id, new SmrKeyedCommand(new Deposit(amount), key)), TimeSpan.FromSeconds(10));
}
