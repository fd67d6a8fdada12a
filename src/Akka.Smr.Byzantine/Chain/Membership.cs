using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Chain;

/// <summary>A roster that has been checked, with its number and signatures.</summary>
internal sealed class Membership
{
    private const int MaxOperators = 32;
    private const int MaxBytes = 100 << 10;

    private readonly Dictionary<string, VerifyingKey> _clients;

    /// <summary>Throws <see cref="InvalidDataException"/> if the roster is not usable. Does not check the signatures.</summary>
    public Membership(Wire.SignedRoster signed)
    {
        var roster = signed.Roster ?? throw new InvalidDataException("The roster is missing.");
        Require(roster.CalculateSize() <= MaxBytes, $"has {roster.CalculateSize()} bytes, and the limit is {MaxBytes}. List fewer clients");
        Require(
            roster.Validators.Count is >= Limits.MinValidators and <= Limits.MaxValidators,
            $"must have {Limits.MinValidators} to {Limits.MaxValidators} validators, but has {roster.Validators.Count}");
        Require(
            roster.Operators.Count is > 0 and <= MaxOperators, $"needs 1 to {MaxOperators} operators, but has {roster.Operators.Count}");
        Require(roster.Version > 0, $"must have a version of at least 1, but has {roster.Version}");
        Signed = signed;
        Roster = new ValidatorRoster
        {
            Validators = [.. roster.Validators.Select(ReadValidator)],
            Clients = [.. roster.Clients.Select(VerifyingKey.Parse)],
            Operators = [.. roster.Operators.Select(VerifyingKey.Parse)],
            Version = roster.Version,
            RoundTimeout = ReadDuration(roster.RoundTimeoutMs, "round timeout"),
            ClockTolerance = ReadDuration(roster.ClockToleranceMs, "clock tolerance"),
        };
        Validators = [.. Roster.Validators.Select(static validator => validator.Key)];
        RequireDistinct(Roster.Validators.Select(static validator => validator.Address), "validators");
        foreach (var (keys, role) in new[] { (Validators, "validators"), (Roster.Clients, "clients"), (Roster.Operators, "operators") })
        {
            RequireDistinct(keys, role);
            RequireDistinct(keys.Select(static key => key.Name), role);
        }

        RequireDistinct(Validators.Concat(Roster.Clients.Union(Roster.Operators)), "validators and other parties");
        _clients = Roster.Clients.ToDictionary(static key => key.Name);
    }

    public Wire.SignedRoster Signed { get; }

    public ValidatorRoster Roster { get; }

    /// <summary>The number of amendments that have led to this roster.</summary>
    public int Number => Signed.Roster.Number;

    public List<VerifyingKey> Validators { get; }

    public int Faulty => Quorums.Faulty(Validators.Count);

    public static Wire.Roster ToWire(ValidatorRoster roster, int number) => new()
    {
        Number = number,
        Validators =
        {
            roster.Validators.Select(static one => new Wire.Roster.Types.Validator { Key = $"{one.Key}", Address = $"{one.Address}" }),
        },
        Clients = { roster.Clients.Select(static key => $"{key}") },
        Operators = { roster.Operators.Select(static key => $"{key}") },
        Version = roster.Version,
        RoundTimeoutMs = (int)roster.RoundTimeout.TotalMilliseconds,
        ClockToleranceMs = (int)roster.ClockTolerance.TotalMilliseconds,
    };

    /// <summary>Returns the key that must have signed a request; null if its signer may not send this kind.</summary>
    public VerifyingKey? SignerOf(Wire.Request request) => request.Kind == Wire.RequestKind.Amendment
        ? Roster.Operators.FirstOrDefault(key => key.Name == request.Signer)
        : _clients.GetValueOrDefault(request.Signer);

    /// <summary>
    /// Returns the next membership. Throws <see cref="InvalidDataException"/> unless a quorum of operators has signed it.
    /// </summary>
    public Membership Amend(Wire.SignedRoster next, Signatures signatures)
    {
        var amended = Draft(next);
        var missing = MissingSignatures(next, signatures);
        Require(missing == 0, $"needs the signatures of {missing} more operators");
        return amended;
    }

    /// <summary>Like <see cref="Amend"/>, whatever the signatures.</summary>
    public Membership Draft(Wire.SignedRoster next)
    {
        Require(next.Roster?.Number == Number + 1, $"must have number {Number + 1}. Amend the group's latest genesis file");
        Require(next.Roster!.Version >= Roster.Version, $"cannot go back from version {Roster.Version} to {next.Roster.Version}");
        return new Membership(next);
    }

    public int MissingSignatures(Wire.SignedRoster next, Signatures signatures)
    {
        var content = signatures.OfRoster(next.Roster);
        var signers = Roster.Operators.Count(key => next.Signatures.TryGetValue(key.Name, out var own) && key.Verify(content, own.Span));
        return Math.Max(0, Quorums.Of(Roster.Operators.Count) - signers);
    }

    private static ValidatorEndpoint ReadValidator(Wire.Roster.Types.Validator validator)
    {
        Require(
            Uri.TryCreate(validator.Address, UriKind.Absolute, out var address) && address is { Scheme: "https", PathAndQuery: "/" },
            $"has the address \"{validator.Address}\", which must have the form https://host:port");
        return new ValidatorEndpoint(VerifyingKey.Parse(validator.Key), address!);
    }

    private static TimeSpan ReadDuration(int milliseconds, string name)
    {
        Require(milliseconds is >= 100 and <= 60_000, $"must have a {name} of 100 ms to a minute, but has {milliseconds} ms");
        return TimeSpan.FromMilliseconds(milliseconds);
    }

    private static void RequireDistinct<T>(IEnumerable<T> items, string role)
        where T : class
    {
        HashSet<T> seen = [];
        var repeated = items.FirstOrDefault(item => !seen.Add(item));
        Require(repeated is null, $"has {repeated} twice among its {role}. Each needs its own");
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
            throw new InvalidDataException($"The roster {problem}.");
    }
}
