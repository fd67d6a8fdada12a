using Akka.Actor;
using Akka.Smr.Storage.Journal;

namespace Akka.Smr.Storage.Slots;

/// <summary>The storage of a group's or region's slots and members, as all claims of one node share it.</summary>
/// <param name="Records">The group, with the ids of its own plugin instances.</param>
/// <param name="Slots">The group, with the id of the <see cref="SlotJournal"/>.</param>
/// <param name="Database">The database, in which one transaction can change all their tables.</param>
internal sealed record SlotStorage(GroupSettings Records, GroupSettings Slots, ISlotDatabase Database)
{
    /// <summary>Names the group or region in the log.</summary>
    public string Subject => $"{(Slots.Region.Length > 0 ? "Region" : "Group")} {Slots.Owner}";

    /// <summary>Declares the plugin instances. Throws if the storage is unsuitable.</summary>
    public static SlotStorage Declare(ExtendedActorSystem system, GroupSettings settings)
    {
        var records = PluginInstances.DeclareAndValidate(system, settings);
        var slots = SlotJournal.Declare(system, records);
        var database = system.Settings.Setup.Get<SlotDatabaseSetup>() is { HasValue: true } setup
            ? setup.Value.Open(system, records)
            : new PostgreSqlSlotDatabase(system, records, slots.JournalPluginId);
        return new SlotStorage(records, slots, database);
    }
}
