using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Akka.Smr.Aggregates.Serialization;
using Akka.Smr.TestKit;
using Xunit;
using static Akka.Smr.Aggregates.Tests.Transactions.AccountRegions;

namespace Akka.Smr.Aggregates.Tests.Transactions;

/// <summary>A shard with a member that cannot read the messages of transactions. Runs on simulated nodes.</summary>
[Trait("Category", "Slow")]
public sealed class MixedVersionTests
{
    [Fact]
    public void Transaction_is_rejected_until_all_members_support_it_and_commands_go_on() => SimulatedWorld.Run(1, world =>
    {
        var bank = new AccountRegions(world);
        void RestartN3With(Type serializer)
        {
            bank.Nodes.Kill("n3");
            world["n3"].Reconfigure(
                ConfigurationFactory.ParseString($"akka.actor.serializers.smr-aggregates = \"{serializer.AssemblyQualifiedName}\""));
            bank.Nodes.Start("n3");
            world.RunFor(TimeSpan.FromSeconds(10));
        }

        RestartN3With(typeof(SerializerWithoutTransactions));
        foreach (var to in new[] { Abe, Bob })
        {
            var result = bank.Await(bank.Transfer(Ann, to, 0).Commit());
            Assert.Equal((SmrOutcome.Rejected, SmrRejection.NotYetHandled), (result.Outcome, result.Rejection));
            Assert.Contains("n3", result.Detail, StringComparison.Ordinal);
        }

        bank.Fill(5, Ann);
        bank.AssertHealthy();
        RestartN3With(typeof(AggregateSerializer));
        Assert.Equal([0, 5], bank.Commit(bank.Transfer(Ann, Bob, 5)).Replies);
    });

    internal sealed class SerializerWithoutTransactions(ExtendedActorSystem owner) : SerializerWithStringManifest(owner)
    {
        private AggregateSerializer Current => new(system);

        public override int Identifier => Current.Identifier;

        public override string Manifest(object o) => Current.Manifest(o);

        public override byte[] ToBinary(object obj) => Current.ToBinary(obj);

        public override object FromBinary(byte[] bytes, string manifest) => manifest.StartsWith('T')
            ? throw new SerializationException($"Unknown aggregate message manifest '{manifest}'.")
            : Current.FromBinary(bytes, manifest);
    }
}
