using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Aggregates.Tests.Manual;

/// <summary>What the package's manual shows is compiled and run here.</summary>
public sealed class ManualTests
{
    private const string Namespace = "namespace Akka.Smr.Aggregates.Tests.Manual;\n\n";

    [Theory]
    [InlineData("aggregates.md", "Order.cs")]
    [InlineData("aggregates.md", "Loan.cs")]
    [InlineData("aggregates.md", "PlaceTests.cs")]
    [InlineData("timers-and-effects.md", "Seat.cs")]
    [InlineData("timers-and-effects.md", "SeatTests.cs")]
    [InlineData("transactions.md", "TransferTests.cs")]
    public void The_manual_shows_the_code_that_is_run(string guide, string file)
    {
        var manual = File.ReadAllText(Path.Combine(Folder(), "..", "..", "..", "docs", "guides", guide));
        var code = File.ReadAllText(Path.Combine(Folder(), file));
        Assert.Contains($"```csharp\n{code[(code.IndexOf(Namespace, StringComparison.Ordinal) + Namespace.Length)..]}```", manual, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("transactions.md", "Account.cs")]
    [InlineData("events.md", "Bank.cs")]
    public void Guide_opens_with_a_compiled_example(string guide, string file)
    {
        var page = File.ReadAllText(Path.Combine(Folder(), "..", "..", "..", "docs", "guides", guide));
        var code = File.ReadAllText(Path.Combine(Folder(), "Banking", file));
        Assert.StartsWith($"{code.Split("Banking;\n\n")[1]}```", page.Split("```csharp\n")[1], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(599, "score too low")]
    [InlineData(600, null)]
    public void Loan_awaits_the_score_before_it_decides(int score, string? refusal) =>
        Assert.Equal(refusal, Testing.AggregateTest.Of(Actor.Props.Create(() => new Loan(new Bureau(score)))).When(new Borrow(5)).Refusal);

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;

    private sealed class Bureau(int score) : ICreditBureau
    {
        public Task<int> ScoreOf(string customer, CancellationToken cancellationToken) => Task.Run(() => score, cancellationToken);
    }
}
