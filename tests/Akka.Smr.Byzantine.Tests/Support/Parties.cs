using System.Security.Cryptography;
using System.Text;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Tests.Support;

/// <summary>Fixed keys and rosters.</summary>
internal static class Parties
{
    public static SigningKey Key(string name) => SigningKey.FromSeed(name, SHA256.HashData(Encoding.UTF8.GetBytes(name)));

    public static ValidatorEndpoint Endpoint(string name) => new(Key(name).PublicKey, new Uri($"https://127.0.0.1:1{name[1..]}"));

    public static ValidatorRoster Roster(int validators = 4) => new()
    {
        Validators = [.. Enumerable.Range(0, validators).Select(static i => Endpoint($"v{i}"))],
        Clients = [Key("ann").PublicKey, Key("bob").PublicKey],
        Operators = [Key("op0").PublicKey, Key("op1").PublicKey, Key("op2").PublicKey, Key("op3").PublicKey],
    };

    public static Genesis Amended(this Genesis genesis, ValidatorRoster roster) =>
        genesis.Amend(roster).SignedBy(Key("op0")).SignedBy(Key("op1")).SignedBy(Key("op2"));
}
