using Akka.Configuration;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;
using Google.Protobuf;

namespace Akka.Smr.Byzantine;

/// <summary>
/// The public document that defines a Byzantine group: its first roster, and the amendments since. Every validator and client needs a copy
/// from a source that it trusts. Immutable.
/// </summary>
public sealed class Genesis
{
    private const int MaxLength = 64 << 20;

    // An empty object takes three characters, but hundreds of bytes when it is parsed. A roster has at most 13.
    private const int MaxObjects = 500_000;

    private readonly Wire.GenesisFile _file;
    private readonly List<Membership> _memberships;

    private Genesis(Wire.GenesisFile file)
    {
        GroupSettingsValidator.CheckName(file.Name);
        if (file.Time <= 0 || file.Time > DateTime.MaxValue.Ticks || file.Roster is not { Number: 0 })
            throw new InvalidDataException("Its time or its first roster is missing or invalid.");
        _file = file;
        Hash = Hash.Of(new Wire.GenesisFile { Name = file.Name, Time = file.Time, Roster = file.Roster }.ToByteArray());
        Signatures = new Signatures(Hash);
        _memberships = [new Membership(new Wire.SignedRoster { Roster = file.Roster })];
        foreach (var amendment in file.Amendments.SkipLast(1))
            _memberships.Add(_memberships[^1].Amend(amendment, Signatures));
        if (file.Amendments is not [.., var last])
            return;
        _memberships.Add(_memberships[^1].Draft(last));
        MissingSignatures = _memberships[^2].MissingSignatures(last, Signatures);
    }

    /// <summary>The group's name.</summary>
    public string Name => _file.Name;

    /// <summary>The hash that identifies the group, in hexadecimal. Amendments do not change it.</summary>
    public string Id => Hash.ToString();

    /// <summary>The latest roster in this document, which may still lack signatures.</summary>
    public ValidatorRoster Roster => _memberships[^1].Roster;

    /// <summary>How many more operators must sign the last amendment. Until then, validators and clients ignore it.</summary>
    public int MissingSignatures { get; }

    /// <summary>This document without its last amendment; null if it has none.</summary>
    public Genesis? Previous =>
        _file.Amendments.Count == 0 ? null : With(static file => file.Amendments.RemoveAt(file.Amendments.Count - 1));

    internal Hash Hash { get; }

    internal Signatures Signatures { get; }

    internal long Time => _file.Time;

    /// <summary>The first membership, and those that operators have signed.</summary>
    internal IReadOnlyList<Membership> Memberships => MissingSignatures == 0 ? _memberships : _memberships[..^1];

    /// <summary>Defines a new group. Each call gives another group, so create the document once and distribute it.</summary>
    /// <exception cref="InvalidDataException">The name or the roster is invalid.</exception>
    public static Genesis Create(string name, ValidatorRoster roster) => Create(name, roster, DateTimeOffset.UtcNow);

    /// <summary>Reads a genesis file.</summary>
    /// <exception cref="InvalidDataException">The content is invalid.</exception>
    public static Genesis Load(string file) => Read($"The genesis file {file}", () => FromJson(BoundedText.ReadFile(file, MaxLength)));

    /// <summary>Parses the result of <see cref="ToJson"/>.</summary>
    /// <exception cref="InvalidDataException">The content is invalid.</exception>
    public static Genesis Parse(string json) => Read("The genesis", () => FromJson(json));

    /// <summary>Returns the content of the genesis file.</summary>
    public string ToJson() => WireCodec.ToJson(_file);

    /// <summary>Adds an amendment. It takes effect once operators have signed it, through <see cref="ByzantineClient.Amend"/>.</summary>
    /// <exception cref="InvalidDataException">The roster is invalid, or the previous amendment lacks signatures.</exception>
    public Genesis Amend(ValidatorRoster roster) =>
        With(file => file.Amendments.Add(new Wire.SignedRoster { Roster = Membership.ToWire(roster, _memberships.Count) }));

    /// <summary>Adds an operator's signature to the last amendment. A signature cannot be withdrawn.</summary>
    /// <exception cref="InvalidDataException">There is no amendment, or the roster before it lacks this operator.</exception>
    public Genesis SignedBy(SigningKey key)
    {
        if (_memberships is not [.., var before, var amended])
            throw new InvalidDataException("The genesis has no amendment to sign. Amend it first.");
        var listed = before.Roster.Operators.FirstOrDefault(key.PublicKey.Equals) ?? throw new InvalidDataException(
            $"The key {key.Name} is not an operator's. Use {string.Join(" or ", before.Roster.Operators.Select(one => one.Name))}.");
        var signature = WireCodec.Wrap(key.Sign(Signatures.OfRoster(amended.Signed.Roster)));
        return With(file => file.Amendments[^1].Signatures[listed.Name] = signature);
    }

    internal static Genesis Create(string name, ValidatorRoster roster, DateTimeOffset time) =>
        Read("The genesis", () => new Wire.GenesisFile { Name = name, Time = time.UtcTicks, Roster = Membership.ToWire(roster, 0) });

    private static Wire.GenesisFile FromJson(string json) => Wire.GenesisFile.Parser.ParseJson(WithinLimits(json));

    private static string WithinLimits(string json) => BoundedText.Check(json, MaxLength).AsSpan().Count('{') <= MaxObjects
        ? json
        : throw new InvalidDataException($"It exceeds the limit of {MaxObjects} JSON objects. Check that it is the right file.");

    private static Genesis Read(string subject, Func<Wire.GenesisFile> read)
    {
        try
        {
            return new Genesis(read());
        }
        catch (Exception thrown) when (WireCodec.IsMalformed(thrown) || thrown is ConfigurationException)
        {
            throw new InvalidDataException($"{subject} is invalid. {thrown.Message}", thrown);
        }
    }

    private Genesis With(Action<Wire.GenesisFile> change)
    {
        var file = _file.Clone();
        change(file);

        // Nothing could load a document that has grown past the limits.
        _ = WithinLimits(WireCodec.ToJson(file));
        return new Genesis(file);
    }
}
