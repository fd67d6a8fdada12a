using Akka.Smr.Values.Hashes;

namespace Akka.Smr.Values.Outlines;

/// <summary>
/// Identifies the member to which the current value of a JSON object or array belongs. It hashes that member and the member with its
/// owner, because a recursive type has any number of whole paths. The items of a collection have the place of the collection.
/// </summary>
internal struct ValuePlace
{
    private ulong _holder;
    private ulong _variant;
    private ulong _member;
    private bool _isCase;
    private bool _isFields;

    public ulong Key { get; private set; }

    /// <summary>The number of values that have begun in the object or array.</summary>
    public int Count { get; private set; }

    public bool IsArray { get; private init; }

    /// <summary>Returns the place inside the current value. The only array in the case of an F# union has its fields.</summary>
    public readonly ValuePlace Enter(bool isArray) =>
        new() { Key = Key, IsArray = isArray, _holder = _member, _member = _member, _isFields = isArray && _isCase };

    /// <summary>Separates the following members from those of other subtypes or cases.</summary>
    public void SetVariant(ulong name, bool isCase) => (_variant, _isCase) = (name, isCase);

    public void BeginMember(ulong name, bool isFields)
    {
        _isCase &= isFields;
        _member = Fingerprint.Append(_variant, name);
        Key = Fingerprint.Append(_holder, _member);
    }

    public void BeginValue()
    {
        Count++;
        if (_isFields)
            (_member, Key) = (Fingerprint.Append(_member, (ulong)Count), Fingerprint.Append(Key, (ulong)Count));
    }
}
