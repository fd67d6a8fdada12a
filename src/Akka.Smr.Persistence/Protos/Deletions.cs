namespace Akka.Smr.Persistence.Protos;

internal sealed partial class DeleteEvents : ISmrDeletion;

internal sealed partial class RemoveSnapshots : ISmrDeletion;
