using System.Diagnostics.Metrics;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>Shares a validator's latest status with other threads, and publishes it as gauges.</summary>
internal sealed class ValidatorMonitor
{
    public ValidatorMonitor(Meter meter, string group, string name)
    {
        Status = new ValidatorStatus { Name = name, Problem = "It is starting." };
        KeyValuePair<string, object?>[] tags = [new("smr.group", group), new("smr.node", name)];
        Gauge("height", "Blocks that the validator has stored.", static status => status.Height);
        Gauge("round", "The round for the next block.", static status => status.Round);
        Gauge("pending", "Requests that wait for a block.", static status => status.PendingRequests);
        Gauge("missing", "Validators that are silent or far behind.", static status => status.Missing.Count);
        Gauge("accused", "Validators that have signed conflicting votes.", static status => status.Accused.Count);
        Gauge("ready", "1 if the validator can serve requests.", static status => status.Problem is null ? 1 : 0);

        void Gauge(string gauge, string description, Func<ValidatorStatus, long> read) => meter.CreateObservableGauge(
            $"smr.validator.{gauge}", () => new Measurement<long>(read(Status), tags), null, description);
    }

    public ValidatorStatus Status { get; set; }

    /// <summary>See <see cref="GroupStatus.FormatWarning"/>.</summary>
    public string? FormatWarning { get; set; }

    /// <summary>See <see cref="Validator.IndexAtStart"/>.</summary>
    public long IndexAtStart { get; set; }

    /// <summary>Completes when the storage has been read and the replica has been started.</summary>
    public TaskCompletionSource Opened { get; } = new();
}
