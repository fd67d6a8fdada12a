using Akka.Actor;

namespace Akka.Smr.Persistence.Transfer.Sql;

/// <summary>Finds the serializer of a row without a serializer id. Its manifest is then the name of the payload's type.</summary>
internal static class LegacySerializer
{
    public static int IdFor(string manifest, ActorSystem system) => Type.GetType(manifest, throwOnError: false) is { } type
        ? system.Serialization.FindSerializerForType(type).Identifier
        : throw new JournalTransferException(
            $"A row has no serializer id, and its type \"{manifest}\" cannot be loaded. Run the import in a process that has the type, or "
            + "fill the column of serializer ids.");
}
