using System.Collections;
using System.Reflection;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Newtonsoft.Json.Serialization;

namespace Akka.Smr.Values.Json.Converters;

/// <summary>
/// Stores a protobuf message inside JSON. It is written by its properties where those restore it, and otherwise in its binary form: a
/// repeated field or a map has no setter, and Json.NET cannot create a <see cref="ByteString"/>.
/// </summary>
internal static class ProtobufMembers
{
    /// <summary>Changes the contract of a generated message. Returns false for any other type.</summary>
    public static bool TryApply(JsonObjectContract contract, bool reads)
    {
        if (!contract.CreatedType.IsAssignableTo(typeof(IMessage))
            || contract.CreatedType.GetProperty("Descriptor", BindingFlags.Public | BindingFlags.Static)?.GetValue(null)
                is not MessageDescriptor schema)
            return false;
        var fields = schema.Fields.InDeclarationOrder();
        foreach (var field in fields.Where(field => !reads && field.HasPresence))
        {
            if (contract.Properties.FirstOrDefault(one => one.UnderlyingName == field.PropertyName) is not { } property)
                continue;
            var condition = property.ShouldSerialize;
            property.ShouldSerialize = message => MayBeAssigned(field, (IMessage)message) && condition?.Invoke(message) != false;
        }

        FieldDescriptor[] unassignable =
        [
            .. fields.Where(static field => field.IsRepeated || field.FieldType == FieldType.Bytes
                || (field.FieldType == FieldType.Message && field.MessageType.FullName == "google.protobuf.BytesValue")),
        ];
        if (unassignable is not [])
        {
            new StandIn("$protobuf", typeof(byte[]), NeedsBinaryForm, static message => ((IMessage)message).ToByteArray())
            {
                Fill = static (message, bytes) => ((IMessage)message).MergeFrom((byte[])bytes),

                // A field of bytes is never null.
                ReplacesAllMembers = Array.Exists(unassignable, static field => field is { IsRepeated: false, FieldType: FieldType.Bytes }),
            }.AddTo(contract, reads);
        }

        return true;

        bool NeedsBinaryForm(object message) =>
            Array.Exists(unassignable, field => field.Accessor.GetValue((IMessage)message) is ByteString or ICollection { Count: > 0 });
    }

    /// <summary>
    /// Returns false if assigning a field that is not set would set it, or would replace the case of its oneof. Every version reads a
    /// message without such a property correctly.
    /// </summary>
    private static bool MayBeAssigned(FieldDescriptor field, IMessage message)
    {
        if (field.RealContainingOneof is not { } choice)
            return field.FieldType == FieldType.Message || field.Accessor.HasValue(message);

        // The last assignment decides, and assigning null clears the case.
        return choice.Accessor.GetCaseFieldDescriptor(message) is { } chosen
            ? field.Index <= chosen.Index
            : choice.Fields[^1].FieldType == FieldType.Message;
    }
}
