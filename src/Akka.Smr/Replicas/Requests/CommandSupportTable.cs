using Akka.Smr.Protocol.Keys;
using Akka.Smr.Values.Marks;
using Akka.Smr.Values.Payloads;

namespace Akka.Smr.Replicas.Requests;

/// <summary>The signatures of the commands that a leader has met in its term.</summary>
internal sealed class CommandSupportTable
{
    // Hostile messages can name any number of constructed types and properties. Clearing the table only causes members to be asked again.
    private const int MaxSignatures = 1024;
    private const int MaxProperties = 16 * MaxSignatures;

    private readonly Dictionary<Type, List<CommandSignature>> _byType = [];
    private readonly OrderedDictionary<long, CommandSignature> _byNumber = [];
    private readonly OrderedDictionary<(Type Command, ulong Property), CommandSignature> _byProperty = [];
    private long _lastNumber;

    public IEnumerable<CommandSignature> All => _byNumber.Values.Concat(_byProperty.Values);

    /// <summary>Returns the signature of a command that was deserialized from this payload.</summary>
    public CommandSignature SignatureOf(Type type, ReadOnlySpan<byte> payload, ulong variant)
    {
        if (_byProperty.Count >= MaxProperties)
            Clear();
        payload = KeyedPayload.HasKey(payload) ? payload[KeyedPayload.HeadBytes..] : payload;
        if (_byType.TryGetValue(type, out var signatures))
        {
            foreach (var known in signatures)
            {
                if (known.Variant == variant && payload.StartsWith(known.Head))
                    return known;
            }
        }

        if (_byNumber.Count >= MaxSignatures)
        {
            Clear();
            signatures = null;
        }

        var signature = new CommandSignature(++_lastNumber, type, UserPayload.HeadOf(payload).ToArray(), variant);
        if (signatures is null)
            _byType[type] = signatures = [];
        signatures.Insert(variant == 0 ? 0 : signatures.Count, signature);
        _byNumber.Add(signature.Number, signature);
        return signature;
    }

    /// <summary>Returns the signatures of the properties in a command's mark that no admitted command has filled; null for none.</summary>
    public List<CommandSignature>? NewPropertiesOf(Type command, RequestMark mark)
    {
        List<CommandSignature>? found = null;
        for (var i = 0; i < mark.Count; i++)
        {
            if (Find(command, mark[i]) is not { } signature)
                _byProperty.Add((command, mark[i]), signature = new CommandSignature(number: 0, command, head: [], mark[i]));
            if (!signature.IsAdmitted)
                (found ??= []).Add(signature);
        }

        return found;
    }

    public CommandSignature? Find(long number) => _byNumber.TryGetValue(number, out var signature) ? signature : null;

    public CommandSignature? Find(Type command, ulong property) =>
        _byProperty.TryGetValue((command, property), out var signature) ? signature : null;

    /// <summary>Clears the table, for a new term or because it is full.</summary>
    public void Clear()
    {
        _byType.Clear();
        _byNumber.Clear();
        _byProperty.Clear();
    }
}
