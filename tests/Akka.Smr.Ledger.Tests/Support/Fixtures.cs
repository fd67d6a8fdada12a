using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Ledger.Verification;
using Xunit;

namespace Akka.Smr.Ledger.Tests.Support;

/// <summary>Keys that depend only on their names, and assertions about failures.</summary>
internal static class Fixtures
{
    public const string Origin = "example.com/audit";

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public static SigningKey Key(string name) => SigningKey.FromSeed(name, SHA256.HashData(Bytes(name)));

    public static LedgerPolicy PolicyOf(string signers, int quorum = 2, int version = 1) =>
        LedgerPolicy.Create(Origin, quorum, signers.Split(' ').Select(static name => Key(name).PublicKey), version);

    public static LedgerPolicy With(this LedgerPolicy policy, params IEnumerable<ModelWitness> witnesses) =>
        LedgerPolicy.Parse($"{policy}{string.Concat(witnesses.Select(static witness => witness.PolicyLine))}");

    public static void Fails(LedgerFailure expected, Action verify, string words = "") =>
        Assert.Equal(expected, Throws<LedgerVerificationException>(verify, words).Failure);

    public static async Task FailsAsync(LedgerFailure expected, Task verification, string words = "")
    {
        var failure = await Assert.ThrowsAsync<LedgerVerificationException>(() => verification);
        Fails(expected, () => throw failure, words);
    }

    public static T Throws<T>(Action action, string words)
        where T : Exception
    {
        var failure = Assert.Throws<T>(action);
        Assert.True(failure.Message.Contains(words, StringComparison.Ordinal), failure.Message);
        return failure;
    }
}
