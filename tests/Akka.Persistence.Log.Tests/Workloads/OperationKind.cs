namespace Akka.Persistence.Log.Tests.Workloads;

/// <summary>The kinds of request to a journal or snapshot store.</summary>
internal enum OperationKind
{
    Write,
    Delete,
    SaveSnapshot,
    DeleteSnapshots,
}
