using System.Globalization;
using Akka.Smr.Analyzers.Tests.Support;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Xunit;

namespace Akka.Smr.Analyzers.Tests;

/// <summary>Tests the rules about code that relies on a static instance's identity, or on the subscribers of an event.</summary>
[Trait("Category", "Slow")]
public sealed class LostReferenceTests
{
    private const string Tickets = """
        using Akka.Smr.StateMachines;
        interface IPhase;
        class Closed : IPhase { public static readonly Closed Instance = new(); Closed() { } }
        class Parked : IPhase, Akka.Util.ISurrogated
        {
            public static readonly Parked Instance = new();
            public Akka.Util.ISurrogate ToSurrogate(Akka.Actor.ActorSystem system) => null!;
        }
        record Ticket(IPhase? Phase);
        class Tickets : StateMachineActor<Ticket>
        {
            public Tickets() : base(new Ticket(null)) =>
                Query<int>((ticket, _) => ticket.Phase == Closed.Instance || ticket.Phase == Parked.Instance || ticket.Phase is Closed);
        }
        """;

    [Fact]
    public async Task Singleton_is_reported_only_with_Hyperion()
    {
        var project = new UserProject(("Tickets.cs", Tickets)).Compiles();
        var hyperion = CSharpCompilation.Create("Akka.Serialization.Hyperion").ToMetadataReference();

        var found = Assert.Single(await UserProject.DiagnosticsOf(project.Compilation.AddReferences(hyperion)));

        Assert.Empty(await project.Diagnostics());
        Assert.Equal(("SMR0023", DiagnosticSeverity.Warning), (found.Id, found.Severity));
        Assert.Matches("'Closed.Instance' .* ISurrogated", found.GetMessage(CultureInfo.InvariantCulture));
    }

    [Fact]
    public Task Comparison_is_reported_if_JSON_reads_the_instance_as_a_copy() => new UserProject(("Plans.cs", """
        using Akka.Smr.StateMachines;
        class Quota(int left)
        {
            public static readonly Quota Small = new(1), Large = new(9);
            public int Left { get; private set; } = left;
            public bool IsSmall() => this == Small; // SMR0023
            public bool TryUse() => Left-- > 0;
        }
        class Tier(int rank)
        {
            public static readonly Tier Low = new(1), High = new(9);
            public int Rank { get; private set; } = rank;
            public bool IsLow() => this == Low;
        }
        class Rate
        {
            public static readonly Rate Low = new(7), High = new(19);
            Rate(int percent) => Percent = percent;
            public int Percent { get; private set; }
            public bool IsLow() => this == Low;
        }
        class Money(int cents) { public static Money Zero { get; } = new(0); public int Cents { get; } = cents; }
        class Mode { public static readonly Mode On = new(), Off = new(); public int Uses { get; set; } }
        class Role(int[] rights) { public static readonly Role User = new([1]), Guest = new([]); public int[] Rights { get; } = rights; }
        class Local { public static readonly Local None = new(); }
        static class Defaults { public static readonly Tier Middle = new(5), First = Tier.Low; }
        interface IStep;
        record Done : IStep { public static readonly Done Instance = new(); }
        record Plan(Quota Quota, List<Quota> Past, Dictionary<Quota, int> Uses, Tier Tier, Rate Rate, Money Price, Mode Mode, Role Role,
            IStep Step, Done Last);
        class Plans : StateMachineActor
        {
            static readonly IReadOnlyDictionary<Quota, int> Prices = new Dictionary<Quota, int> { [Quota.Small] = 1 };
            public Plans() => Query<Plan>(plan => new object[]
            {
                plan.Quota != Quota.Large, // SMR0023
                ReferenceEquals(Quota.Large, plan.Quota), // SMR0023
                Quota.Large.Equals(plan.Quota), // SMR0023
                plan.Past.Contains(Quota.Large), // SMR0023
                plan.Uses[Quota.Large], // SMR0023
                plan.Price == Money.Zero, // SMR0023
                plan.Mode == Mode.On, // SMR0023
                plan.Role == Role.User, // SMR0023
                plan.Tier == Defaults.Middle, // SMR0023
                plan.Step == (IStep)Done.Instance, // SMR0023
                plan.Last == Done.Instance, plan.Step.Equals(Done.Instance), plan.Tier == Defaults.First, new Local() == Local.None,
                plan.Quota.Left == Quota.Large.Left, Prices[Quota.Small], Quota.Large == null,
            });
        }
        """)).AssertExpectedDiagnostics();

    [Fact]
    public Task Subscription_is_reported_if_it_changes_the_state_and_nothing_renews_it() => new UserProject(("Orders.cs", """
        using System.Collections.ObjectModel;
        using System.Runtime.Serialization;
        using Akka.Smr.StateMachines;
        class Line { public event Action<int>? Changed, Renewed, Restored, Passed, Logged, Watched, Replaced; }
        class Feed { public event Action<int>? Ticked; }
        class Box
        {
            public Box(Line line) { Line = line; Line.Passed += n => Sum += n; }
            public Line Line { get; }
            public int Sum { get; set; }
        }
        class Order
        {
            public Order()
            {
                First.Replaced += Add; // SMR0024
                Amounts.CollectionChanged += (_, _) => Total++; // SMR0024
                Closed += Add;
            }
            public event Action<int>? Closed;
            public Line First { get; set; } = new();
            public ObservableCollection<int> Amounts { get; set; } = [];
            public List<Line> Lines { get; set; } = [];
            public Box? Box { get; set; }
            public int Total { get; set; }
            public void Add(int amount) => Total += amount;
            public void Append(Line line, Feed feed)
            {
                line.Changed += amount => Add(amount); // SMR0024
                line.Logged += amount => System.Diagnostics.Debug.WriteLine(amount);
                line.Restored += Add;
                line.Watched += Add;
                feed.Ticked += Add;
                Renew(line);
                line.Watched -= Add;
            }
            void Renew(Line line) => line.Renewed += Add;
            [OnDeserialized] void OnRead(StreamingContext context) => Lines.ForEach(Renew);
        }
        class Orders : StateMachineActor
        {
            Order _order = new();
            public Orders() => Snapshot(() => _order, saved => (_order = saved).Lines.ForEach(line => line.Restored += saved.Add));
        }
        """)).AssertExpectedDiagnostics();
}
