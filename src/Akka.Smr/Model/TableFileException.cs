namespace Akka.Smr.Model;

/// <summary>The table file of this replica cannot be read. Other replicas are not affected, so this is never a command's outcome.</summary>
internal sealed class TableFileException(Exception cause) : Exception(cause.Message, cause)
{
    public bool IsCorrupt => InnerException is InvalidDataException;
}
