namespace Akka.Persistence.Log.Events;

/// <summary>The failures of single requests that a disk causes. Akka.Smr tells them apart by the keys in their data.</summary>
internal static class Refusals
{
    public const string EndUncertainKey = "Akka.Persistence.Log.EndUncertain";
    public const string CorruptEventKey = "Akka.Persistence.Log.CorruptEvent";
    public const string DiskFullKey = "Akka.Persistence.Log.DiskFull";

    private const string Remedy = "A replica of Akka.Smr is repaired from its group, and must never start from an old copy of the folder. "
        + "For another persistent actor, restore such a copy";

    public static RefusedException CorruptEvent(string file, string id, long sequenceNr) => With(
        CorruptEventKey, sequenceNr, new InvalidDataException(
            $"{file} is corrupt: event {sequenceNr} of {id} has a wrong checksum or is missing. {Remedy}, or delete the events up to "
            + "that one if it does not need them."));

    public static RefusedException EndUncertain(string folder, string id) => With(
        EndUncertainKey, true, new InvalidDataException(
            $"The journal in {folder} is corrupt: it has lost acknowledged writes, and cannot tell whether they had events of {id}. "
            + $"{Remedy}, or give its journal an empty folder."));

    public static RefusedException DiskFull(string folder, long neededBytes, Exception cause) => With(
        DiskFullKey, true, new IOException(
            $"The journal in {folder} needs up to {neededBytes} more bytes, but its disk is full: {cause.Message.TrimEnd('.')}. Delete "
            + "events or unrelated files, or enlarge the disk. Writes then resume.",
            cause));

    private static RefusedException With(string key, object value, Exception reason)
    {
        reason.Data[key] = value;
        return new RefusedException(reason);
    }
}
