using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Smr.StateMachines;
using Akka.Smr.Tests.StateMachines;
using Xunit;

namespace Akka.Smr.Tests.Docs;

/// <summary>Runs the examples of an immutable state and of a snapshot in parts in the guide to state machines.</summary>
public sealed class StateMachinesPageTests : MachineTest
{
    [Fact]
    public void Example_restores_its_parts()
    {
        var (first, second) = (Start(Props.Create<Routes>()), Start(Props.Create<Routes>()));
        var at = first.Apply(Script.Command(new Route(1, ["Delft"])), Script.Command(new Route(2, ["Gouda"])))[^1].At;

        second.Restore(at, first.Capture(at));

        Assert.Equal(3, second.Reply(Script.Command(new Route(3, []))));
    }

    [Fact]
    public void Counter_replies_with_its_next_state() =>
        Assert.Equal(2, Start(Props.Create<Counter>()).Reply(Script.Command(new Increase(2))));

    [Fact]
    public void Page_shows_the_compiled_example()
    {
        var code = File.ReadAllText(ThisFile());
        var page = File.ReadAllText(Path.Combine(Path.GetDirectoryName(ThisFile())!, "../../../docs/guides/state-machines.md"));
        var counter = code.LastIndexOf("public sealed record Increase", StringComparison.Ordinal);
        var routes = code.LastIndexOf("public sealed record Route", StringComparison.Ordinal);
        Assert.Contains(code[counter..routes].TrimEnd(), page, StringComparison.Ordinal);
        Assert.Contains(code[routes..], page, StringComparison.Ordinal);
    }

    private static string ThisFile([CallerFilePath] string file = "") => file;
}

public sealed record Increase(int Step);
public sealed record GetCount;

public sealed class Counter : StateMachineActor<int>
{
    public Counter()
        : base(0)
    {
        Command<Increase>((count, increase) => (count + increase.Step, count + increase.Step));
        Query<GetCount>((count, _) => count);
        Snapshot(count => count, saved => saved);
    }
}

public sealed record Route(int Number, string[] Stops);

public sealed class Routes : StateMachineActor
{
    private ImmutableSortedDictionary<int, Route> _routes = ImmutableSortedDictionary<int, Route>.Empty;

    public Routes()
    {
        Command<Route>(route =>
        {
            _routes = _routes.SetItem(route.Number, route);
            return _routes.Count;
        });
        Snapshot(
            take: () => _routes.Values,
            clear: () => _routes = _routes.Clear(),
            restore: route => _routes = _routes.Add(route.Number, route),
            isStable: true); // A command replaces a route, and never writes to its array.
    }
}
