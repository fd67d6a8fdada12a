using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Benchmarks.Machine;
using Akka.Smr.Cluster.Tests.Systems;
using Akka.Smr.Simulation.Linearizability;
using KeyValue.Store;
using Xunit;

namespace Akka.Smr.TestKit.Tests.Determinism;

/// <summary>The determinism check reports no false positives for the state machines of this repository.</summary>
public sealed class DeterministicMachinesTests
{
    [Fact]
    public void Key_value_store_is_deterministic()
    {
        object[] commands =
        [
            new Put("b", "1"), new Put("a", "x"), new Increment("b", 41), new Append("a", "yz"), new Increment("a", 1), new Delete("b"),
            new CompareAndSet("b", null, "new"), new CompareAndSet("b", "old", "newer"), new Put("I", "capital"), new Fetch("i"),
            new Get("a"),
        ];
        DeterminismCheck.Of(Props.Create<KeyValueMachine>(), commands, Bound<IStoreMessage, KeyValue.Store.StoreSerializer>());
    }

    [Fact]
    public void Account_is_deterministic() =>
        DeterminismCheck.Of<Bank.Account>(new Bank.Deposit(10.50m), new Bank.Deposit(-1e-7m), new Bank.GetBalance(), new Bank.Deposit(3));

    [Fact]
    public void Tally_is_deterministic() => DeterminismCheck.Of<Tally>(new Add(1), new GetSum(), new Add(long.MaxValue), new GetSum());

    [Fact]
    public void State_machine_that_throws_mid_command_is_deterministic() => DeterminismCheck.Of(
        Props.Create(() => new Store()),
        [
            new StoreCommand(1, OperationKind.Put, 7, 5, 0), new StoreFailure(2, 7), new StoreQuery(7),
            new StoreCommand(3, OperationKind.Put, 3, 6, 0),
            new StoreFailure(4, 3), new StoreRuns(),
        ]);

    [Fact]
    public void Blob_machine_is_deterministic() => DeterminismCheck.Of(
        Props.Create<BlobMachine>(),
        [new Write(3, [1, 2, 3]), new Fill(0, 200, 1000), new Read(3), new Write(500, [9]), new Write(-1, []), new Read(500)],
        Bound<IBlobMessage, BlobSerializer>());

    private static Config Bound<TMessage, TSerializer>() => ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.own = "{{NameOf<TSerializer>()}}"
          serialization-bindings."{{NameOf<TMessage>()}}" = own
        }
        """);

    private static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}
