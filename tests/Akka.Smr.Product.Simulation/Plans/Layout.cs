using System.Globalization;

namespace Akka.Smr.Product.Simulation.Plans;

/// <summary>The number of servers at each site, and whether the sites start with a lease. As text: <c>3</c> or <c>3+1+lease</c>.</summary>
internal sealed record Layout(int East, int West = 0, bool HasLease = false)
{
    private static readonly Layout[] TwoSites = [new(1, 1), new(1, 1), new(1, 3), new(3, 1), new(3, 1), new(3, 3), new(3, 3), new(4, 3)];

    public bool HasStandby => West > 0;

    public static Layout Draw(SeededRandom random) => random.Chance(0.55)
        ? new Layout(random.Pick([3, 3, 3, 3, 3, 3, 4, 4, 5]))
        : random.Pick(TwoSites) with { HasLease = random.Chance(0.5) };

    public static Layout Parse(string text)
    {
        var parts = text.Split('+');
        var sizes = parts.Take(2).Select(static size => int.Parse(size, CultureInfo.InvariantCulture)).ToList();
        return new Layout(sizes[0], sizes.ElementAtOrDefault(1), parts is [_, _, "lease"]);
    }

    public override string ToString() => $"{East}{(HasStandby ? $"+{West}" : "")}{(HasLease ? "+lease" : "")}";
}
