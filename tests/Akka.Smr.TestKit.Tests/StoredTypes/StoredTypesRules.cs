using System.Collections.Immutable;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.TestKit.Tests.StoredTypes;

/// <summary>Which changes <see cref="StoredTypesCheck"/> passes, and the remedy that it prints for the others.</summary>
public sealed class StoredTypesRules
{
    private const string? Safe = null;
    private const string Retyped = "may not hold every stored value";
    private const string Ignored = "the previous code would ignore the value";
    private const string NeedsVersion = "needs a new [StateMachineVersion]";

    [Theory]
    [InlineData(typeof(V1.Added), typeof(V2.Added), Safe)]
    [InlineData(typeof(V1.Renamed), typeof(V2.Renamed), Safe)]
    [InlineData(typeof(V1.Replaced), typeof(V2.Replaced), Safe)]
    [InlineData(typeof(V1.Reordered), typeof(V2.Reordered), Safe)]
    [InlineData(typeof(V1.OldName), typeof(V2.NewName), Safe)]
    [InlineData(typeof(V1.Tree), typeof(V2.Tree), Safe)]
    [InlineData(typeof(V1.Opaque), typeof(V2.Opaque), Safe)]
    [InlineData(typeof(V1.Phase), typeof(V2.Phase), Safe)]
    [InlineData(typeof(V1.NewZero), typeof(V2.NewZero), Safe)]
    [InlineData(typeof(V1.Added), typeof(object), Safe)]
    [InlineData(typeof(V1.AddedRequired), typeof(V2.AddedRequired), "new required member Owner")]
    [InlineData(typeof(V1.AddedList), typeof(V2.AddedList), "Tags, which stored data lacks, so it would be read as null")]
    [InlineData(typeof(V1.AddedName), typeof(V2.AddedName), "Name, which stored data lacks, so it would be read as null")]
    [InlineData(typeof(V1.Currency), typeof(V2.Currency), "Digits, which Yen fills")]
    [InlineData(typeof(V1.Labelled), typeof(V2.Labelled), "has Label = \"Canceled\" any more")]
    [InlineData(typeof(V2.Labelled), typeof(V2.Labelled), Safe)]
    [InlineData(typeof(V1.Amount), typeof(V2.Amount), Safe)]
    [InlineData(typeof(V1.Overloaded), typeof(V2.Overloaded), Safe)]
    [InlineData(typeof(V1.Encapsulated), typeof(V2.Encapsulated), "put [JsonProperty(\"Items\")] on that field")]
    [InlineData(typeof(V1.Packed<V1.TwoRenames>), typeof(V2.Packed<V2.TwoRenames>), "which may swap values")]
    [InlineData(typeof(V1.RenamedSilently), typeof(V2.RenamedSilently), "put [FormerName(\"Sum\")] on Balance")]
    [InlineData(typeof(V1.RenamedSilently), typeof(V2.RenamedSilently), "put [DroppedMember(\"Sum\")] on the type")]
    [InlineData(typeof(V1.Rewritten), typeof(V2.Rewritten), "is now written as Total")]
    [InlineData(typeof(V1.Reused), typeof(V2.Reused), "no longer has [DroppedMember(\"Nickname\")]")]
    [InlineData(typeof(V1.Gone), typeof(V2.Successor), "StoredTypes.V2+Gone\")] on Successor")]
    [InlineData(typeof(V1.Added), typeof(V2.Successor), "convert it with Upgrade")]
    [InlineData(typeof(V1.Converted), typeof(V2.Converted), "is now stored by a converter")]
    [InlineData(typeof(V1.Lost), typeof(V2.Lost), "no longer has Paid")]
    [InlineData(typeof(V1.Shape), typeof(V2.Shape), "put [FormerName(\"Radius\")] on Diameter")]
    [InlineData(typeof(List<V1.RenamedSilently>), typeof(List<V2.RenamedSilently>), "[FormerName(\"Sum\")]")]
    [InlineData(typeof(int), typeof(long), Safe)]
    [InlineData(typeof(List<int>), typeof(ImmutableList<decimal>), Safe)]
    [InlineData(typeof(List<int>), typeof(HashSet<int>), Retyped)]
    [InlineData(typeof(long), typeof(int), "convert it with Upgrade")]
    [InlineData(typeof(V1.Shuffled), typeof(V2.Shuffled), Safe)]
    [InlineData(typeof(V1.InPlace), typeof(V2.InPlace), Safe)]
    [InlineData(typeof(V1.Cached), typeof(V2.Cached), Safe)]
    [InlineData(typeof(V1.Packed<V1.Phase>), typeof(V2.Packed<V2.Phase>), Safe)]
    [InlineData(typeof(V1.Wallet), typeof(V2.Wallet), "as (Fees, Sum), but would read it as (Sum, Fees)")]
    [InlineData(typeof(V1.Longer), typeof(V2.Longer), "stores members by position")]
    [InlineData(typeof(V1.InPlaceSilently), typeof(V2.InPlaceSilently), "put [FormerName(\"Sum\")] on Total")]
    [InlineData(typeof(V1.Packed<List<V1.Added>>), typeof(V2.Packed<List<V2.Added>>), "stores members by position")]
    [InlineData(typeof(V1.Packed<V1.Inserted>), typeof(V2.Packed<V2.Inserted>), "Declare it as Paid = 1")]
    [InlineData(typeof(V1.Packed<V1.Tree>), typeof(V2.Packed<V2.Tree>), "was int, and is now long. Hyperion converts no values")]
    [InlineData(typeof(V1.Packed<V1.IPet>), typeof(V2.Packed<V2.IPet>), "Hyperion ignores [FormerName]")]
    [InlineData(typeof(V1.Bound), typeof(V2.Bound), "was stored by json, and is now bound to hyperion")]
    public void Change_of_a_state(Type before, Type now, string? remedy) =>
        AssertVerdict(remedy, Releases.Check(StoringState(before), StoringState(now)));

    [Theory]
    [InlineData(typeof(int), typeof(long), Safe)]
    [InlineData(typeof(int), typeof(decimal?), Safe)]
    [InlineData(typeof(uint), typeof(double), Safe)]
    [InlineData(typeof(double), typeof(decimal), Safe)]
    [InlineData(typeof(DateOnly), typeof(DateTime), Safe)]
    [InlineData(typeof(DateTime), typeof(DateTimeOffset), Retyped)]
    [InlineData(typeof(List<int>), typeof(ImmutableList<long>), Safe)]
    [InlineData(typeof(HashSet<Guid>), typeof(Guid[]), Retyped)]
    [InlineData(typeof(Dictionary<int, V1.Added>), typeof(IReadOnlyDictionary<long, V2.Added>), Safe)]
    [InlineData(typeof((int, V1.OldName)), typeof((long, V2.NewName)), Safe)]
    [InlineData(typeof(Stack<int>), typeof(ImmutableStack<int>), Safe)]
    [InlineData(typeof(HashSet<int>), typeof(SortedSet<int>), Safe)]
    [InlineData(typeof(Dictionary<V1.Added, int>), typeof(SortedDictionary<V2.Added, int>), Retyped)]
    [InlineData(typeof(List<int>), typeof(Stack<int>), Retyped)]
    [InlineData(typeof(long), typeof(int), Retyped)]
    [InlineData(typeof(int), typeof(ulong), Retyped)]
    [InlineData(typeof(long), typeof(double), Retyped)]
    [InlineData(typeof(int?), typeof(int), Retyped)]
    [InlineData(typeof(decimal), typeof(long), Retyped)]
    [InlineData(typeof(DateTime), typeof(DateOnly), Retyped)]
    [InlineData(typeof(List<int>), typeof(HashSet<int>), Retyped)]
    [InlineData(typeof(V1.Added), typeof(V2.Successor), Retyped)]
    [InlineData(typeof((int, V1.Gone)), typeof((int, V2.Successor)), "V2+Gone\")] on Successor")]
    [InlineData(typeof(List<V1.IPet>), typeof(List<V2.IPet>), "V2+Cat no longer exists")]
    [InlineData(typeof(Dictionary<string, V1.Lost?>), typeof(Dictionary<string, V2.Lost?>), "no longer has Paid")]
    public void Change_of_the_type_of_a_member(Type before, Type now, string? remedy)
    {
        // The root keeps its name, as a class that is not generic would.
        using var folder = new TemporaryFolder();
        var next = StoringState(typeof(V2.Box<>).MakeGenericType(now));
        var file = Path.Combine(folder.Path, "Stored.types");
        StoredTypesCheck.Of(next, file);
        var current = File.ReadAllLines(file);
        File.Delete(file);
        StoredTypesCheck.Of(StoringState(typeof(V1.Box<>).MakeGenericType(before)), file);
        File.WriteAllLines(file, File.ReadAllLines(file).Select(line => RootLine(line) is { } start
            ? current.First(other => RootLine(other) == start)
            : Releases.Upgrade(line)));

        AssertVerdict(remedy, Record.Exception(() => StoredTypesCheck.Of(next, file))?.Message);

        static string? RootLine(string line) => line.Contains("+Box", StringComparison.Ordinal) ? line.Split(' ')[0] : null;
    }

    [Theory]
    [InlineData(typeof(V1.Added), typeof(V2.Added), Safe)]
    [InlineData(typeof(V1.Inserted), typeof(V2.Inserted), Safe)]
    [InlineData(typeof(V1.Reordered), typeof(V2.Reordered), NeedsVersion)]
    [InlineData(typeof(V1.Replaced), typeof(V2.Replaced), NeedsVersion)]
    [InlineData(typeof(V1.NewZero), typeof(V2.NewZero), NeedsVersion)]
    public void Change_of_the_result_of_an_actor_is_safe_in_a_new_version(Type before, Type now, string? remedy)
    {
        AssertVerdict(remedy, Releases.Check(Props.Create<Handling<int>>(), Props.Create<Handling<int>>(), before, now));
        AssertVerdict(Safe, Releases.Check(Props.Create<Handling<int>>(), Props.Create<BothVersions>(), before, now));
    }

    [Theory]
    [InlineData(typeof(Handling<V1.Added>), typeof(Handling<V2.Added>), Ignored)]
    [InlineData(typeof(Handling<List<V1.Added>>), typeof(Handling<List<V2.Added>>), Ignored)]
    [InlineData(typeof(Answering<V1.Added>), typeof(Answering<V2.Added>), Ignored)]
    [InlineData(typeof(Handling<V1.Renamed>), typeof(Handling<V2.Renamed>), Safe)]
    [InlineData(typeof(Handling<V1.Inserted>), typeof(Handling<V2.Inserted>), Safe)]
    [InlineData(typeof(Handling<V1.Tier>), typeof(Handling<V2.Tier>), Safe)]
    public void Change_of_a_request_is_reported_if_old_nodes_would_ignore_a_member(Type before, Type now, string? remedy) =>
        AssertVerdict(remedy, Releases.Check(Props.Create(before), Props.Create(now)));

    [Fact]
    public void Removed_command_of_an_actor_needs_a_snapshot() => AssertVerdict(
        "keep the type and its handler until every member has a snapshot",
        Releases.Check(Props.Create<Handling<V1.Added>>(), Props.Create<Handling<int>>()));

    [Fact]
    public void State_that_a_new_version_converts_is_safe_until_the_old_version_is_deleted()
    {
        var (first, both) = (StoringState(typeof(int)), Props.Create(() => new Converting(true)));

        AssertVerdict(Safe, Releases.Check(first, both));
        AssertVerdict("no longer runs version 1", Releases.Check(both, Props.Create(() => new Converting(false))));
        AssertVerdict("cannot be undone", Releases.Check(both, first));
    }

    [Fact]
    public void Tables_keep_their_names_keys_and_readable_rows()
    {
        var first = Props.Create(() => new RowKeeper<int, V1.RenamedSilently?>("stock", 0, null));

        AssertVerdict(
            "[FormerName(\"Sum\")]", Releases.Check(first, Props.Create(() => new RowKeeper<int, V2.RenamedSilently?>("stock", 0, null))));
        AssertVerdict("[DroppedTable(\"stock\")]", Releases.Check(first, Props.Create(() => new RowKeeper<int, int>("goods", 0, 0))));
        AssertVerdict("copy the rows", Releases.Check(first, Props.Create(() => new RowKeeper<string, int>("stock", "", 0))));
        AssertVerdict(Safe, Releases.Check(first, Props.Create<WithoutStock>()));
    }

    private static Props StoringState(Type state) => Props.Create(typeof(Storing<>).MakeGenericType(state));

    private static void AssertVerdict(string? remedy, string? failure)
    {
        if (remedy is null)
            Assert.True(failure is null, failure);
        else
            Assert.True(failure?.Contains(remedy, StringComparison.Ordinal), failure ?? "The change has passed.");
    }

    private sealed class Storing<T> : StateMachineActor
    {
        public Storing() => Snapshot(static () => default(T), static _ => { });
    }

    private sealed class Handling<T> : StateMachineActor
        where T : notnull
    {
        public Handling()
        {
            Command<T>(static _ => null);
            Snapshot(static () => 0, static _ => { });
        }
    }

    private sealed class Answering<T> : StateMachineActor
        where T : notnull
    {
        public Answering()
        {
            Query<T>(static _ => 0);
            Snapshot(static () => 0, static _ => { });
        }
    }

    [StateMachineVersion(2, Since = 1)]
    private sealed class BothVersions : StateMachineActor
    {
        public BothVersions()
        {
            Command<int>(static _ => null);
            Snapshot(static () => 0, static _ => { });
        }
    }

    [StateMachineVersion(2)]
    private sealed class Converting : StateMachineActor
    {
        public Converting(bool keepsFirstVersion)
        {
            Snapshot(static () => 0L, static _ => { });
            if (keepsFirstVersion)
                Upgrade<int>(StoringState(typeof(int)), static _ => { });
        }
    }

    [DroppedTable("stock")]
    private sealed class WithoutStock : TableStateMachine
    {
        public WithoutStock() => Command<int>(static _ => null);
    }
}
