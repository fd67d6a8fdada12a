using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.StateMachines;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Manual;

public sealed record Pay(string To, long Amount);

public sealed class Bank : StateMachineActor
{
    private Dictionary<string, long> _balances = [];

    public Bank()
    {
        Command<Pay>(pay =>
        {
            var from = Apply.Caller!;
            if (pay.Amount <= 0 || pay.Amount > BalanceOf(from))
                return Fail($"The amount must be between 1 and {BalanceOf(from)}.");
            _balances[from] = BalanceOf(from) - pay.Amount;
            _balances[pay.To] = BalanceOf(pay.To) + pay.Amount;
            return BalanceOf(from);
        });
        Snapshot(() => _balances.ToDictionary(), saved => _balances = saved);
    }

    private long BalanceOf(string account) => _balances.GetValueOrDefault(account, 1000);
}

/// <summary>Compares the examples of the guide with compiled copies.</summary>
public sealed class ManualTests
{
    [Fact]
    public void Code_examples_are_compiled()
    {
        var text = File.ReadAllText(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", "..", "..", "docs/guides/byzantine.md"));
        var blocks = Regex.Matches(text, "```csharp\n(.*?)```", RegexOptions.Singleline);
        Assert.NotEmpty(blocks);
        Assert.All(blocks, static block => Assert.Contains(Unindented(block.Groups[1].Value), Unindented(File.ReadAllText(SourceFile()))));
    }

    internal static void Host(AkkaConfigurationBuilder akka)
    {
        akka.WithValidator<Bank>(options =>
        {
            options.Genesis = Genesis.Load("genesis.json");
            options.DataFolder = "data";
            options.Listen = "0.0.0.0:7400";
        });
    }

    internal static async Task<SmrResult<long>> Use(ActorSystem system)
    {
        using var client = new ByzantineClient(system, Genesis.Load("genesis.json"), SigningKey.Load("ann.key"));
        SmrResult<long> balance = await client.Execute<long>(new Pay("bob", 10));
        return balance;
    }

    private static string Unindented(string code) => string.Join('\n', code.Split('\n').Select(static line => line.Trim()));

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
