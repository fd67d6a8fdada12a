using Akka.Smr.Cli.Commands;
using Akka.Smr.Cli.Http;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using Google.Protobuf;
using Kind = Akka.Smr.Coordination.Protos.ImportStep.Types.Kind;

namespace Akka.Smr.Cli.Import;

/// <summary>The store's side of one run of an import.</summary>
internal sealed class ImportTarget(Invocation call, Target group)
{
    private readonly long _run = Random.Shared.NextInt64(1, long.MaxValue);
    private long _sequence;

    /// <summary>The store's last answer.</summary>
    public ImportStatus Status { get; private set; } = new();

    public ImportPosition Position => Status.Progress.Position;

    public bool HasBegun { get; private set; }

    /// <summary>True if another run has continued, finished or discarded the import.</summary>
    public bool IsSuperseded => HasBegun && Status.Progress?.Run != _run;

    public async Task Begin(ulong source)
    {
        await Send(new ImportStep { Kind = Kind.Begin, Source = source });
        HasBegun = true;
    }

    public Task Abort() => Send(new ImportStep { Kind = Kind.Abort });

    public Task Finish() => Send(new ImportStep { Kind = Kind.Finish });

    public Task Send(ImportStep step)
    {
        (step.Run, step.Sequence) = (_run, ++_sequence);
        return Post(new { Step = step.ToByteArray() });
    }

    /// <summary>Reads the status. This is a step, so no earlier step with an unknown outcome can be applied afterwards.</summary>
    public Task Refresh() => Send(new ImportStep());

    /// <summary>Throws if this run is superseded.</summary>
    public Task CheckRun() => Post(new { Compare = Array.Empty<byte>() });

    /// <summary>Returns true if the store has exactly these entries in the page's span.</summary>
    public async Task<bool> Has(KeyPage page)
    {
        var query = new CompareImport { Span = page.Span, Count = page.Entries.Count, Hash = ImportCommands.HashOf(page.Entries) };
        await Post(new { Compare = query.ToByteArray() });
        return Status.IsEqual;
    }

    private async Task Post(object body)
    {
        var answer = await call.Api.Post(group, "admin/import-etcd", body);
        Status = ImportStatus.Parser.ParseFrom(Convert.FromBase64String(answer.Text("status") ?? ""));
        if (IsSuperseded)
            throw new CommandException(ExitCode.Refused, "Another run of smr import-etcd has taken over.");
    }
}
