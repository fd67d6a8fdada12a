namespace Akka.Smr.Ledger.Verification.Formats;

/// <summary>Parses and validates a <see cref="LedgerPolicy"/>.</summary>
internal static class PolicyParser
{
    // With post-quantum keys, a version must still fit in an entry, and a checkpoint in a message.
    private const int MaxSigners = 16;
    private const int MaxWitnesses = 16;
    private const int MaxVersionBytes = 32 << 10;

    private static readonly string[] BasicKeywords = ["origin", "version", "quorum", "signer", "endorsers", "client", "after"];
    private static readonly string[] AllKeywords = [.. BasicKeywords, "witness", "witnesses"];

    public static TextFormat Format { get; } = new("policy", 1 << 20);

    /// <summary>Parses a policy. Without witnesses, the results and errors are those of version 1.2.0.</summary>
    public static LedgerPolicy Parse(string text, bool allowsWitnesses = true)
    {
        var keywords = allowsWitnesses ? AllKeywords : BasicKeywords;
        List<(long After, List<string[]> Lines)> versions = [(0, [])];
        foreach (var (index, line) in Format.Bounded(text).Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is "" or ['#', ..])
                continue;
            if (line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries) is not [var keyword, var value] || !keywords.Contains(keyword))
                throw Format.Error($"line {index + 1} must have one of the words {string.Join(", ", keywords)}, and a value");
            if (keyword == "after")
                versions.Add((Format.Number(value, "the size in an \"after\" line"), []));
            else
                versions[^1].Lines.Add([keyword, value]);
        }

        return versions.Skip(1).Aggregate(
            ParseVersion(versions[0].Lines), static (policy, next) => policy.FollowedBy(ParseVersion(next.Lines), next.After));
    }

    private static LedgerPolicy ParseVersion(List<string[]> lines)
    {
        var values = lines.ToLookup(static line => line[0], static line => line[1]);
        var (signers, clients) = (DistinctKeys(values["signer"]), DistinctKeys(values["client"]));
        if (signers.Count is 0 or > MaxSigners)
            throw Format.Error($"it must have 1 to {MaxSigners} signer lines, but has {signers.Count}");
        var endorsement = One("endorsers", One("quorum")).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var endorsers = signers.FindAll(key => endorsement.Length == 1 || endorsement.Skip(1).Contains(key.Name));
        if (endorsement.Length > 1 && endorsers.Count != endorsement.Length - 1)
            throw Format.Error("each endorser must be the name of a signer, and be listed once");
        var witnesses = DistinctWitnesses(values["witness"], signers);
        if (witnesses.Count == 0 && values.Contains("witnesses"))
            throw Format.Error("it requires witnesses, but has no witness line");
        var policy = new LedgerPolicy
        {
            Origin = Format.Name(One("origin"), "the origin"),
            Version = Count(One("version", "1"), "the version", int.MaxValue),
            Quorum = Count(One("quorum"), "the quorum", signers.Count),
            Signers = signers,
            EndorsementQuorum = Count(endorsement[0], "the number of endorsers", endorsers.Count),
            Endorsers = endorsers,
            Clients = clients,
            Witnesses = witnesses,
            WitnessQuorum = witnesses.Count == 0
                ? 0
                : Count(One("witnesses", $"{(witnesses.Count / 2) + 1}"), "the number of witnesses", witnesses.Count),
        };
        return policy.Text.Length <= MaxVersionBytes
            ? policy
            : throw Format.Error($"a version has {policy.Text.Length} bytes, and the limit is {MaxVersionBytes}. List fewer keys");

        string One(string keyword, string? fallback = null) =>
            (values[keyword].Count() > 1 ? null : values[keyword].FirstOrDefault(fallback))
            ?? throw Format.Error($"it must have one {keyword} line");
    }

    private static int Count(string text, string field, int max) => Format.Number(text, field) is var count && count >= 1 && count <= max
        ? (int)count
        : throw Format.Error($"{field} must be from 1 to {max}, but is {count}");

    private static List<VerifyingKey> DistinctKeys(IEnumerable<string> lines)
    {
        List<VerifyingKey> keys = [];
        foreach (var key in lines.Select(VerifyingKey.Parse).OrderBy(static key => key.Name, StringComparer.Ordinal))
        {
            if (keys.Find(other => other.Name == key.Name || other.Equals(key) || SharePostQuantumKey(key, other)) is { } same)
                throw Format.Error($"{same.Name} and {key.Name} have the same name or key. List each key once, under its own name");
            keys.Add(key);
        }

        return keys;
    }

    private static List<LedgerWitness> DistinctWitnesses(IEnumerable<string> lines, List<VerifyingKey> signers)
    {
        var witnesses = lines.Select(LedgerWitness.Parse).OrderBy(static witness => witness.Name, StringComparer.Ordinal).ToList();
        if (witnesses.Count > MaxWitnesses)
            throw Format.Error($"it can have up to {MaxWitnesses} witness lines, but has {witnesses.Count}");
        var taken = signers.SelectMany(static key => new[] { key.Classical, key.PostQuantum }).ToList();
        foreach (var key in witnesses.Select(static witness => witness.Key))
        {
            if (taken.Find(other => other?.Name == key.Name || key.Material.AsSpan().SequenceEqual(other?.Material)) is { } same)
                throw Format.Error($"{same.Name} and the witness {key.Name} have the same name or key. Each witness needs its own");
            taken.Add(key);
        }

        return witnesses;
    }

    private static bool SharePostQuantumKey(VerifyingKey one, VerifyingKey other) =>
        one.PostQuantum is { } key && key.Material.AsSpan().SequenceEqual(other.PostQuantum?.Material);
}
