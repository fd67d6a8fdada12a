using Akka.Smr.Protocol.Serialization;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime.Protobuf;

namespace Akka.Smr.Protocol.Records;

/// <summary>The first record written to a storage: its storage id, and the group and member that own it.</summary>
internal sealed class StorageIdentity(ReadOnlyMemory<byte> bytes) : ChecksummedPayload(bytes)
{
    private const int OwnerField = 350;
    private const int ReplacedInField = 570;
    private const int ReplacedField = 571;
    private const int RecoveryFenceField = 600;
    private const int LossesField = 1230;

    public static StorageIdentity Of(
        string group, Identity self, string owner = "", StorageReplacement? replacement = null, long fenceEpoch = 0, long losses = 0)
    {
        var writer = new ProtoWriter(128);
        var start = BeginBody(ref writer, 36 + group.Length + owner.Length);
        writer.String(1, group);
        writer.Fixed64(2, self.Member.Value);
        writer.Fixed64(3, self.Storage.Value);
        if (owner.Length > 0)
            writer.String(OwnerField, owner);
        if (replacement is not null)
            writer.Group(ReplacedInField, replacement.Group);
        foreach (var replaced in replacement?.Replaced ?? [])
            writer.Fixed64(ReplacedField, replaced.Value);
        if (fenceEpoch != 0)
            writer.Fixed64(RecoveryFenceField, fenceEpoch);
        if (losses != 0)
            writer.Fixed64(LossesField, losses);
        return new StorageIdentity(Seal(ref writer, start));
    }

    /// <summary>Returns the group's region, or its own name outside regions; null if a version before 1.2.0 wrote the record.</summary>
    public string? ReadOwner()
    {
        for (var reader = Open(); reader.Next();)
        {
            if (reader.Field == OwnerField)
                return reader.String();
        }

        return null;
    }

    /// <summary>Returns the repair for which this storage id was created; null if there is none, or it is complete.</summary>
    public StorageReplacement? ReadReplacement()
    {
        var (group, replaced) = (default(GroupId), new List<StorageId>());
        for (var reader = Open(); reader.Next();)
        {
            if (reader.Field == ReplacedInField)
                group = reader.Group();
            else if (reader.Field == ReplacedField)
                replaced.Add(new StorageId((long)reader.Fixed64()));
        }

        return group == default ? null : new StorageReplacement(group, replaced);
    }

    /// <summary>Returns the epoch of a recovery that took place while the journal was corrupt; zero if there was none.</summary>
    public long ReadRecoveryFenceEpoch() => ReadNumber(RecoveryFenceField);

    /// <summary>Returns the number of times that the member's slot had been marked as lost before this storage id was created.</summary>
    public long ReadLosses() => ReadNumber(LossesField);

    public (string Group, Identity Self) Read()
    {
        var group = "";
        var member = 0UL;
        var storage = 0UL;
        for (var reader = Open(); reader.Next();)
        {
            switch (reader.Field)
            {
                case 1:
                    group = reader.String();
                    break;
                case 2:
                    member = reader.Fixed64();
                    break;
                case 3:
                    storage = reader.Fixed64();
                    break;
            }
        }

        return (group, new Identity(new MemberId((long)member), new StorageId((long)storage)));
    }

    private long ReadNumber(int field)
    {
        for (var reader = Open(); reader.Next();)
        {
            if (reader.Field == field)
                return (long)reader.Fixed64();
        }

        return 0;
    }
}
