using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Aggregates;
using Akka.Smr.Ledger.Hosting;
using Akka.Smr.Ledger.Verification;
using Microsoft.AspNetCore.Builder;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Manual;

public sealed record Deposit(string Account, int Amount);

public sealed class Bank : LedgerContract
{
    public Bank() => Transaction<Deposit>((world, t) => world.Put(t.Account, world.Get<int>(t.Account) + t.Amount));
}

/// <summary>Compares the examples of the guide and of the package READMEs with compiled copies.</summary>
public sealed class ManualTests
{
    [Theory]
    [InlineData("docs/guides/ledger.md")]
    [InlineData("src/Akka.Smr.Ledger/README.md")]
    [InlineData("src/Akka.Smr.Ledger.Hosting/README.md")]
    [InlineData("src/Akka.Smr.Ledger.Verification/README.md")]
    public void Code_examples_are_compiled(string page)
    {
        var text = File.ReadAllText(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", "..", "..", page));
        var blocks = Regex.Matches(text, "```csharp\n(.*?)```", RegexOptions.Singleline);
        Assert.NotEmpty(blocks);
        Assert.All(blocks, static block => Assert.Contains(Unindented(block.Groups[1].Value), Unindented(File.ReadAllText(SourceFile()))));
    }

    internal static void Host(AkkaConfigurationBuilder akka, WebApplication app, string[] nodes)
    {
        akka.WithLedger<Bank>("audit", options =>
        {
            options.Group.Members = nodes;
            options.Group.DataFolder = "data";
            options.PolicyFile = "policy.txt";
            options.KeyFiles = ["n1.key"];
        });
        app.MapLedger("/audit", "audit").AllowAnonymous();
    }

    internal static async Task Use(ActorSystem system, byte[] entry, LedgerCheckpoint lastCheckpoint, HttpClient http, Uri url)
    {
        var ledger = ReplicatedLedgers.Get(system).Client("audit");
        LedgerProof proof = await ledger.Append(entry);

        var verifier = new LedgerVerifier(LedgerPolicy.Load("policy.txt"), lastCheckpoint);
        verifier.Verify(entry, proof);
        await verifier.Advance(new HttpLedgerSource(http, url));

        _ = ledger.FollowRegion("orders", Encode);

        static byte[] Encode(AggregateEvent happened) => Bytes($"{happened}");
    }

    internal static async Task<LedgerProof> StartWithoutHosting(ActorSystem system, byte[] entry)
    {
        LedgerClient ledger = ReplicatedLedgers.Get(system).Start("audit");
        LedgerProof proof = await ledger.Append(entry);
        return proof;
    }

    internal static int AddDeposit(int total, byte[] entry)
    {
        var transaction = TransactionEntry.Parse(entry);
        if (transaction.IsApplied && transaction.HasType<Deposit>())
            total += transaction.ReadArguments<Deposit>().Amount;
        return total;
    }

    private static string Unindented(string code) => string.Join('\n', code.Split('\n').Select(static line => line.Trim()));

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
