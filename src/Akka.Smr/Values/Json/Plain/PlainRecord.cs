using System.Reflection;
using System.Text;
using Akka.Smr.Values.Canonical;
using Akka.Smr.Values.Json.Contracts;
using Akka.Smr.Values.Payloads;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Plain;

/// <summary>The shape of a record, class or struct. It declines an instance of a derived type.</summary>
/// <param name="contract">The type's contract.</param>
/// <param name="name">The stored name of the type.</param>
/// <param name="members">The stored members, in their order.</param>
/// <param name="constructor">The constructor that receives members; null if all are assigned.</param>
internal sealed class PlainRecord(JsonObjectContract contract, string name, PlainRecord.Member[] members, ConstructorInvoker? constructor)
    : PlainShape
{
    private readonly int _arguments = contract.CreatorParameters.Count;

    public Type Type { get; } = contract.UnderlyingType;

    /// <summary>The start of a payload with this type as its root, up to the end of the type's name.</summary>
    public byte[] Head { get; } = Encoding.UTF8.GetBytes($"{(char)UserJson.CompleteMark}{{\"$type\":\"{name}\"");

    /// <summary>Writes the members and the closing brace.</summary>
    public bool TryWriteMembers(in PlainOutput to, object owner, bool isRoot)
    {
        for (var i = 0; i < members.Length; i++)
        {
            var member = members[i];
            if (to.MarksUnset && member.IsUnsetIn(owner))
                to.Write([ComparisonForm.UnsetMark]);
            to.Write(member.Label(hasComma: isRoot || i > 0));
            if (!member.Shape.TryWrite(to, member.Values.GetValue(owner)))
                return false;
        }

        to.Write("}"u8);
        return true;
    }

    /// <summary>Reads the members and the closing brace. Returns null to decline.</summary>
    public object? ReadMembers(ref ReadOnlySpan<byte> json, bool isRoot)
    {
        var values = new object?[members.Length];
        for (var i = 0; i < members.Length; i++)
        {
            var member = members[i];
            Skip(ref json, [ComparisonForm.UnsetMark]);
            if (!Skip(ref json, member.Label(hasComma: isRoot || i > 0))
                || !member.Shape.TryRead(ref json, member.AllowsNull, out values[member.Slot]))
                return null;
        }

        if (!Skip(ref json, "}"u8))
            return null;
        var owner = constructor?.Invoke(values.AsSpan(0, _arguments)) ?? contract.DefaultCreator!();
        foreach (var member in members)
        {
            if (member.Slot >= _arguments)
                member.Values.SetValue(owner, values[member.Slot]);
        }

        return owner;
    }

    protected override bool TryWriteValue(in PlainOutput to, object value)
    {
        to.Write("{"u8);
        return value.GetType() == Type && TryWriteMembers(to, value, isRoot: false);
    }

    protected override object? ReadValue(ref ReadOnlySpan<byte> json) =>
        Skip(ref json, "{"u8) ? ReadMembers(ref json, isRoot: false) : null;

    /// <summary>A stored member.</summary>
    /// <param name="property">The member in the contract that <see cref="UnsetMembers.Mark"/> was applied to.</param>
    /// <param name="shape">The shape of its declared type.</param>
    /// <param name="slot">The position of its constructor argument, or a position after all arguments.</param>
    internal sealed class Member(JsonProperty property, PlainShape shape, int slot)
    {
        private readonly byte[] _label = Encoding.UTF8.GetBytes($",\"{property.PropertyName}\":");

        public PlainShape Shape => shape;

        public int Slot => slot;

        public IValueProvider Values => property.ValueProvider!;

        public bool AllowsNull { get; } =
            !property.PropertyType!.IsValueType || Nullable.GetUnderlyingType(property.PropertyType) is not null;

        public ReadOnlySpan<byte> Label(bool hasComma) => _label.AsSpan(hasComma ? 0 : 1);

        /// <summary>Applies the contract's own rule, which also records an <see cref="UnsetEnum"/>.</summary>
        public bool IsUnsetIn(object owner)
        {
            property.ShouldSerialize!(owner);
            var session = PayloadSession.Current;
            var isUnset = session.UnsetMember is not null;
            session.UnsetMember = null;
            return isUnset;
        }
    }
}
