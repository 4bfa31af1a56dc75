import * as $protobuf from "protobufjs";
import Long = require("long");
/** Namespace kvorum. */
export namespace kvorum {

    /** Namespace storage. */
    namespace storage {

        /** Namespace v1. */
        namespace v1 {

            /** Properties of a Command. */
            interface ICommand {

                /** Command origin */
                origin?: (kvorum.storage.v1.IOrigin|null);

                /** Command atomic */
                atomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command openSession */
                openSession?: (kvorum.storage.v1.IOpenSession|null);

                /** Command closeSession */
                closeSession?: (kvorum.storage.v1.ICloseSession|null);

                /** Command sweepSessions */
                sweepSessions?: (kvorum.storage.v1.ISweepSessions|null);

                /** Command expireEntries */
                expireEntries?: (kvorum.storage.v1.IExpireEntries|null);

                /** Command enqueuingAtomic */
                enqueuingAtomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command createDatabase */
                createDatabase?: (kvorum.storage.v1.ICreateDatabase|null);

                /** Command dropDatabase */
                dropDatabase?: (kvorum.storage.v1.IDropDatabase|null);

                /** Command clearDatabase */
                clearDatabase?: (kvorum.storage.v1.IClearDatabase|null);

                /** Command createToken */
                createToken?: (kvorum.storage.v1.ICreateToken|null);

                /** Command revokeToken */
                revokeToken?: (kvorum.storage.v1.IRevokeToken|null);

                /** Command queueAtomic */
                queueAtomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command settleMessages */
                settleMessages?: (kvorum.storage.v1.ISettleMessages|null);

                /** Command changeDeadLetters */
                changeDeadLetters?: (kvorum.storage.v1.IChangeDeadLetters|null);

                /** Command rejectMessages */
                rejectMessages?: (kvorum.storage.v1.IRejectMessages|null);

                /** Command endQueueTimers */
                endQueueTimers?: (kvorum.storage.v1.IEndQueueTimers|null);

                /** Command reportingAtomic */
                reportingAtomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command separateCommits */
                separateCommits?: (kvorum.storage.v1.IAtomic|null);

                /** Command raiseClusterVersion */
                raiseClusterVersion?: (kvorum.storage.v1.IRaiseClusterVersion|null);

                /** Command reclaimRanges */
                reclaimRanges?: (kvorum.storage.v1.IReclaimRanges|null);

                /** Command beginBlob */
                beginBlob?: (kvorum.storage.v1.IBeginBlob|null);

                /** Command writeBlob */
                writeBlob?: (kvorum.storage.v1.IWriteBlob|null);

                /** Command abortBlob */
                abortBlob?: (kvorum.storage.v1.IAbortBlob|null);

                /** Command removeBlobs */
                removeBlobs?: (kvorum.storage.v1.IRemoveBlobs|null);

                /** Command setBackup */
                setBackup?: (kvorum.storage.v1.ISetBackup|null);

                /** Command recordBackup */
                recordBackup?: (kvorum.storage.v1.IRecordBackup|null);

                /** Command loadDatabase */
                loadDatabase?: (kvorum.storage.v1.ILoadDatabase|null);

                /** Command replaceDatabase */
                replaceDatabase?: (kvorum.storage.v1.IReplaceDatabase|null);
            }

            /** Represents a Command. */
            class Command implements ICommand {

                /**
                 * Constructs a new Command.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICommand);

                /** Command origin. */
                public origin?: (kvorum.storage.v1.IOrigin|null);

                /** Command atomic. */
                public atomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command openSession. */
                public openSession?: (kvorum.storage.v1.IOpenSession|null);

                /** Command closeSession. */
                public closeSession?: (kvorum.storage.v1.ICloseSession|null);

                /** Command sweepSessions. */
                public sweepSessions?: (kvorum.storage.v1.ISweepSessions|null);

                /** Command expireEntries. */
                public expireEntries?: (kvorum.storage.v1.IExpireEntries|null);

                /** Command enqueuingAtomic. */
                public enqueuingAtomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command createDatabase. */
                public createDatabase?: (kvorum.storage.v1.ICreateDatabase|null);

                /** Command dropDatabase. */
                public dropDatabase?: (kvorum.storage.v1.IDropDatabase|null);

                /** Command clearDatabase. */
                public clearDatabase?: (kvorum.storage.v1.IClearDatabase|null);

                /** Command createToken. */
                public createToken?: (kvorum.storage.v1.ICreateToken|null);

                /** Command revokeToken. */
                public revokeToken?: (kvorum.storage.v1.IRevokeToken|null);

                /** Command queueAtomic. */
                public queueAtomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command settleMessages. */
                public settleMessages?: (kvorum.storage.v1.ISettleMessages|null);

                /** Command changeDeadLetters. */
                public changeDeadLetters?: (kvorum.storage.v1.IChangeDeadLetters|null);

                /** Command rejectMessages. */
                public rejectMessages?: (kvorum.storage.v1.IRejectMessages|null);

                /** Command endQueueTimers. */
                public endQueueTimers?: (kvorum.storage.v1.IEndQueueTimers|null);

                /** Command reportingAtomic. */
                public reportingAtomic?: (kvorum.storage.v1.IAtomic|null);

                /** Command separateCommits. */
                public separateCommits?: (kvorum.storage.v1.IAtomic|null);

                /** Command raiseClusterVersion. */
                public raiseClusterVersion?: (kvorum.storage.v1.IRaiseClusterVersion|null);

                /** Command reclaimRanges. */
                public reclaimRanges?: (kvorum.storage.v1.IReclaimRanges|null);

                /** Command beginBlob. */
                public beginBlob?: (kvorum.storage.v1.IBeginBlob|null);

                /** Command writeBlob. */
                public writeBlob?: (kvorum.storage.v1.IWriteBlob|null);

                /** Command abortBlob. */
                public abortBlob?: (kvorum.storage.v1.IAbortBlob|null);

                /** Command removeBlobs. */
                public removeBlobs?: (kvorum.storage.v1.IRemoveBlobs|null);

                /** Command setBackup. */
                public setBackup?: (kvorum.storage.v1.ISetBackup|null);

                /** Command recordBackup. */
                public recordBackup?: (kvorum.storage.v1.IRecordBackup|null);

                /** Command loadDatabase. */
                public loadDatabase?: (kvorum.storage.v1.ILoadDatabase|null);

                /** Command replaceDatabase. */
                public replaceDatabase?: (kvorum.storage.v1.IReplaceDatabase|null);

                /** Command kind. */
                public kind?: ("atomic"|"openSession"|"closeSession"|"sweepSessions"|"expireEntries"|"enqueuingAtomic"|"createDatabase"|"dropDatabase"|"clearDatabase"|"createToken"|"revokeToken"|"queueAtomic"|"settleMessages"|"changeDeadLetters"|"rejectMessages"|"endQueueTimers"|"reportingAtomic"|"separateCommits"|"raiseClusterVersion"|"reclaimRanges"|"beginBlob"|"writeBlob"|"abortBlob"|"removeBlobs"|"setBackup"|"recordBackup"|"loadDatabase"|"replaceDatabase");

                /**
                 * Encodes the specified Command message. Does not implicitly {@link kvorum.storage.v1.Command.verify|verify} messages.
                 * @param message Command message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICommand, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Command message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Command
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Command;
            }

            /** Properties of a RaiseClusterVersion. */
            interface IRaiseClusterVersion {

                /** RaiseClusterVersion term */
                term?: (number|null);

                /** RaiseClusterVersion version */
                version?: (number|null);
            }

            /** Represents a RaiseClusterVersion. */
            class RaiseClusterVersion implements IRaiseClusterVersion {

                /**
                 * Constructs a new RaiseClusterVersion.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IRaiseClusterVersion);

                /** RaiseClusterVersion term. */
                public term: number;

                /** RaiseClusterVersion version. */
                public version: number;

                /**
                 * Encodes the specified RaiseClusterVersion message. Does not implicitly {@link kvorum.storage.v1.RaiseClusterVersion.verify|verify} messages.
                 * @param message RaiseClusterVersion message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IRaiseClusterVersion, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RaiseClusterVersion message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns RaiseClusterVersion
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.RaiseClusterVersion;
            }

            /** Properties of a LoadDatabase. */
            interface ILoadDatabase {

                /** LoadDatabase id */
                id?: (Uint8Array|null);

                /** LoadDatabase step */
                step?: (number|null);

                /** LoadDatabase begin */
                begin?: (kvorum.storage.v1.LoadDatabase.IBegin|null);

                /** LoadDatabase records */
                records?: (kvorum.storage.v1.LoadDatabase.IRecords|null);

                /** LoadDatabase blobChunk */
                blobChunk?: (kvorum.storage.v1.LoadDatabase.IBlobChunk|null);

                /** LoadDatabase publish */
                publish?: (kvorum.storage.v1.LoadDatabase.IPublish|null);
            }

            /** Represents a LoadDatabase. */
            class LoadDatabase implements ILoadDatabase {

                /**
                 * Constructs a new LoadDatabase.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ILoadDatabase);

                /** LoadDatabase id. */
                public id: Uint8Array;

                /** LoadDatabase step. */
                public step: number;

                /** LoadDatabase begin. */
                public begin?: (kvorum.storage.v1.LoadDatabase.IBegin|null);

                /** LoadDatabase records. */
                public records?: (kvorum.storage.v1.LoadDatabase.IRecords|null);

                /** LoadDatabase blobChunk. */
                public blobChunk?: (kvorum.storage.v1.LoadDatabase.IBlobChunk|null);

                /** LoadDatabase publish. */
                public publish?: (kvorum.storage.v1.LoadDatabase.IPublish|null);

                /** LoadDatabase action. */
                public action?: ("begin"|"records"|"blobChunk"|"publish");

                /**
                 * Encodes the specified LoadDatabase message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.verify|verify} messages.
                 * @param message LoadDatabase message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ILoadDatabase, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a LoadDatabase message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns LoadDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.LoadDatabase;
            }

            namespace LoadDatabase {

                /** Properties of a Begin. */
                interface IBegin {

                    /** Begin name */
                    name?: (string|null);
                }

                /** Represents a Begin. */
                class Begin implements IBegin {

                    /**
                     * Constructs a new Begin.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: kvorum.storage.v1.LoadDatabase.IBegin);

                    /** Begin name. */
                    public name: string;

                    /**
                     * Encodes the specified Begin message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.Begin.verify|verify} messages.
                     * @param message Begin message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    public static encode(message: kvorum.storage.v1.LoadDatabase.IBegin, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Begin message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns Begin
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.LoadDatabase.Begin;
                }

                /** Properties of a Records. */
                interface IRecords {

                    /** Records chunk */
                    chunk?: (Uint8Array|null);
                }

                /** Represents a Records. */
                class Records implements IRecords {

                    /**
                     * Constructs a new Records.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: kvorum.storage.v1.LoadDatabase.IRecords);

                    /** Records chunk. */
                    public chunk: Uint8Array;

                    /**
                     * Encodes the specified Records message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.Records.verify|verify} messages.
                     * @param message Records message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    public static encode(message: kvorum.storage.v1.LoadDatabase.IRecords, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Records message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns Records
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.LoadDatabase.Records;
                }

                /** Properties of a BlobChunk. */
                interface IBlobChunk {

                    /** BlobChunk key */
                    key?: (Uint8Array|null);

                    /** BlobChunk number */
                    number?: (number|null);

                    /** BlobChunk data */
                    data?: (Uint8Array|null);

                    /** BlobChunk expiresAtMs */
                    expiresAtMs?: (number|null);
                }

                /** Represents a BlobChunk. */
                class BlobChunk implements IBlobChunk {

                    /**
                     * Constructs a new BlobChunk.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: kvorum.storage.v1.LoadDatabase.IBlobChunk);

                    /** BlobChunk key. */
                    public key: Uint8Array;

                    /** BlobChunk number. */
                    public number: number;

                    /** BlobChunk data. */
                    public data: Uint8Array;

                    /** BlobChunk expiresAtMs. */
                    public expiresAtMs: number;

                    /**
                     * Encodes the specified BlobChunk message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.BlobChunk.verify|verify} messages.
                     * @param message BlobChunk message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    public static encode(message: kvorum.storage.v1.LoadDatabase.IBlobChunk, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a BlobChunk message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns BlobChunk
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.LoadDatabase.BlobChunk;
                }

                /** Properties of a Publish. */
                interface IPublish {
                }

                /** Represents a Publish. */
                class Publish implements IPublish {

                    /**
                     * Constructs a new Publish.
                     * @param [properties] Properties to set
                     */
                    constructor(properties?: kvorum.storage.v1.LoadDatabase.IPublish);

                    /**
                     * Encodes the specified Publish message. Does not implicitly {@link kvorum.storage.v1.LoadDatabase.Publish.verify|verify} messages.
                     * @param message Publish message or plain object to encode
                     * @param [writer] Writer to encode to
                     * @returns Writer
                     */
                    public static encode(message: kvorum.storage.v1.LoadDatabase.IPublish, writer?: $protobuf.Writer): $protobuf.Writer;

                    /**
                     * Decodes a Publish message from the specified reader or buffer.
                     * @param reader Reader or buffer to decode from
                     * @param [length] Message length if known beforehand
                     * @returns Publish
                     * @throws {Error} If the payload is not a reader or valid buffer
                     * @throws {$protobuf.util.ProtocolError} If required fields are missing
                     */
                    public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.LoadDatabase.Publish;
                }
            }

            /** Properties of an OpenSession. */
            interface IOpenSession {

                /** OpenSession ttlMs */
                ttlMs?: (number|null);

                /** OpenSession database */
                database?: (number|null);
            }

            /** Represents an OpenSession. */
            class OpenSession implements IOpenSession {

                /**
                 * Constructs a new OpenSession.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IOpenSession);

                /** OpenSession ttlMs. */
                public ttlMs: number;

                /** OpenSession database. */
                public database: number;

                /**
                 * Encodes the specified OpenSession message. Does not implicitly {@link kvorum.storage.v1.OpenSession.verify|verify} messages.
                 * @param message OpenSession message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IOpenSession, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an OpenSession message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns OpenSession
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.OpenSession;
            }

            /** Properties of a CloseSession. */
            interface ICloseSession {

                /** CloseSession session */
                session?: (number|null);

                /** CloseSession database */
                database?: (number|null);
            }

            /** Represents a CloseSession. */
            class CloseSession implements ICloseSession {

                /**
                 * Constructs a new CloseSession.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICloseSession);

                /** CloseSession session. */
                public session: number;

                /** CloseSession database. */
                public database: number;

                /**
                 * Encodes the specified CloseSession message. Does not implicitly {@link kvorum.storage.v1.CloseSession.verify|verify} messages.
                 * @param message CloseSession message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICloseSession, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CloseSession message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns CloseSession
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.CloseSession;
            }

            /** Properties of a SweepSessions. */
            interface ISweepSessions {

                /** SweepSessions term */
                term?: (number|null);
            }

            /** Represents a SweepSessions. */
            class SweepSessions implements ISweepSessions {

                /**
                 * Constructs a new SweepSessions.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISweepSessions);

                /** SweepSessions term. */
                public term: number;

                /**
                 * Encodes the specified SweepSessions message. Does not implicitly {@link kvorum.storage.v1.SweepSessions.verify|verify} messages.
                 * @param message SweepSessions message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISweepSessions, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SweepSessions message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SweepSessions
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SweepSessions;
            }

            /** Properties of an ExpireEntries. */
            interface IExpireEntries {

                /** ExpireEntries term */
                term?: (number|null);

                /** ExpireEntries indexKeys */
                indexKeys?: (Uint8Array[]|null);
            }

            /** Represents an ExpireEntries. */
            class ExpireEntries implements IExpireEntries {

                /**
                 * Constructs a new ExpireEntries.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IExpireEntries);

                /** ExpireEntries term. */
                public term: number;

                /** ExpireEntries indexKeys. */
                public indexKeys: Uint8Array[];

                /**
                 * Encodes the specified ExpireEntries message. Does not implicitly {@link kvorum.storage.v1.ExpireEntries.verify|verify} messages.
                 * @param message ExpireEntries message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IExpireEntries, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExpireEntries message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ExpireEntries
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.ExpireEntries;
            }

            /** Properties of a ReclaimRanges. */
            interface IReclaimRanges {

                /** ReclaimRanges term */
                term?: (number|null);

                /** ReclaimRanges steps */
                steps?: (kvorum.storage.v1.IReclaimStep[]|null);
            }

            /** Represents a ReclaimRanges. */
            class ReclaimRanges implements IReclaimRanges {

                /**
                 * Constructs a new ReclaimRanges.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IReclaimRanges);

                /** ReclaimRanges term. */
                public term: number;

                /** ReclaimRanges steps. */
                public steps: kvorum.storage.v1.IReclaimStep[];

                /**
                 * Encodes the specified ReclaimRanges message. Does not implicitly {@link kvorum.storage.v1.ReclaimRanges.verify|verify} messages.
                 * @param message ReclaimRanges message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IReclaimRanges, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReclaimRanges message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ReclaimRanges
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.ReclaimRanges;
            }

            /** Properties of a ReclaimStep. */
            interface IReclaimStep {

                /** ReclaimStep versionstamp */
                versionstamp?: (Uint8Array|null);

                /** ReclaimStep from */
                from?: (Uint8Array|null);

                /** ReclaimStep next */
                next?: (Uint8Array|null);

                /** ReclaimStep keys */
                keys?: (Uint8Array[]|null);
            }

            /** Represents a ReclaimStep. */
            class ReclaimStep implements IReclaimStep {

                /**
                 * Constructs a new ReclaimStep.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IReclaimStep);

                /** ReclaimStep versionstamp. */
                public versionstamp: Uint8Array;

                /** ReclaimStep from. */
                public from: Uint8Array;

                /** ReclaimStep next. */
                public next: Uint8Array;

                /** ReclaimStep keys. */
                public keys: Uint8Array[];

                /**
                 * Encodes the specified ReclaimStep message. Does not implicitly {@link kvorum.storage.v1.ReclaimStep.verify|verify} messages.
                 * @param message ReclaimStep message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IReclaimStep, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReclaimStep message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ReclaimStep
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.ReclaimStep;
            }

            /** Properties of a BeginBlob. */
            interface IBeginBlob {

                /** BeginBlob database */
                database?: (number|null);
            }

            /** Represents a BeginBlob. */
            class BeginBlob implements IBeginBlob {

                /**
                 * Constructs a new BeginBlob.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBeginBlob);

                /** BeginBlob database. */
                public database: number;

                /**
                 * Encodes the specified BeginBlob message. Does not implicitly {@link kvorum.storage.v1.BeginBlob.verify|verify} messages.
                 * @param message BeginBlob message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBeginBlob, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BeginBlob message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BeginBlob
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BeginBlob;
            }

            /** Properties of a WriteBlob. */
            interface IWriteBlob {

                /** WriteBlob database */
                database?: (number|null);

                /** WriteBlob blob */
                blob?: (number|null);

                /** WriteBlob chunk */
                chunk?: (number|null);

                /** WriteBlob data */
                data?: (Uint8Array|null);
            }

            /** Represents a WriteBlob. */
            class WriteBlob implements IWriteBlob {

                /**
                 * Constructs a new WriteBlob.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IWriteBlob);

                /** WriteBlob database. */
                public database: number;

                /** WriteBlob blob. */
                public blob: number;

                /** WriteBlob chunk. */
                public chunk: number;

                /** WriteBlob data. */
                public data: Uint8Array;

                /**
                 * Encodes the specified WriteBlob message. Does not implicitly {@link kvorum.storage.v1.WriteBlob.verify|verify} messages.
                 * @param message WriteBlob message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IWriteBlob, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a WriteBlob message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns WriteBlob
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.WriteBlob;
            }

            /** Properties of an AbortBlob. */
            interface IAbortBlob {

                /** AbortBlob database */
                database?: (number|null);

                /** AbortBlob blob */
                blob?: (number|null);
            }

            /** Represents an AbortBlob. */
            class AbortBlob implements IAbortBlob {

                /**
                 * Constructs a new AbortBlob.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IAbortBlob);

                /** AbortBlob database. */
                public database: number;

                /** AbortBlob blob. */
                public blob: number;

                /**
                 * Encodes the specified AbortBlob message. Does not implicitly {@link kvorum.storage.v1.AbortBlob.verify|verify} messages.
                 * @param message AbortBlob message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IAbortBlob, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an AbortBlob message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns AbortBlob
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.AbortBlob;
            }

            /** Properties of a RemoveBlobs. */
            interface IRemoveBlobs {

                /** RemoveBlobs term */
                term?: (number|null);

                /** RemoveBlobs blobs */
                blobs?: (number[]|null);
            }

            /** Represents a RemoveBlobs. */
            class RemoveBlobs implements IRemoveBlobs {

                /**
                 * Constructs a new RemoveBlobs.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IRemoveBlobs);

                /** RemoveBlobs term. */
                public term: number;

                /** RemoveBlobs blobs. */
                public blobs: number[];

                /**
                 * Encodes the specified RemoveBlobs message. Does not implicitly {@link kvorum.storage.v1.RemoveBlobs.verify|verify} messages.
                 * @param message RemoveBlobs message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IRemoveBlobs, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RemoveBlobs message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns RemoveBlobs
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.RemoveBlobs;
            }

            /** BlobOutcome enum. */
            enum BlobOutcome {
                BLOB_OUTCOME_UNSPECIFIED = 0,
                BLOB_OUTCOME_DONE = 1,
                BLOB_OUTCOME_NOT_FOUND = 2,
                BLOB_OUTCOME_TOO_LARGE = 3,
                BLOB_OUTCOME_CHUNK_DIFFERS = 4
            }

            /** Properties of a BlobResult. */
            interface IBlobResult {

                /** BlobResult outcome */
                outcome?: (kvorum.storage.v1.BlobOutcome|null);

                /** BlobResult blob */
                blob?: (number|null);
            }

            /** Represents a BlobResult. */
            class BlobResult implements IBlobResult {

                /**
                 * Constructs a new BlobResult.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBlobResult);

                /** BlobResult outcome. */
                public outcome: kvorum.storage.v1.BlobOutcome;

                /** BlobResult blob. */
                public blob: number;

                /**
                 * Encodes the specified BlobResult message. Does not implicitly {@link kvorum.storage.v1.BlobResult.verify|verify} messages.
                 * @param message BlobResult message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBlobResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BlobResult message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BlobResult
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BlobResult;
            }

            /** Properties of a SetBackup. */
            interface ISetBackup {

                /** SetBackup setting */
                setting?: (kvorum.storage.v1.IBackupSetting|null);
            }

            /** Represents a SetBackup. */
            class SetBackup implements ISetBackup {

                /**
                 * Constructs a new SetBackup.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISetBackup);

                /** SetBackup setting. */
                public setting?: (kvorum.storage.v1.IBackupSetting|null);

                /**
                 * Encodes the specified SetBackup message. Does not implicitly {@link kvorum.storage.v1.SetBackup.verify|verify} messages.
                 * @param message SetBackup message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISetBackup, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SetBackup message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SetBackup
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SetBackup;
            }

            /** Properties of a BackupSet. */
            interface IBackupSet {
            }

            /** Represents a BackupSet. */
            class BackupSet implements IBackupSet {

                /**
                 * Constructs a new BackupSet.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBackupSet);

                /**
                 * Encodes the specified BackupSet message. Does not implicitly {@link kvorum.storage.v1.BackupSet.verify|verify} messages.
                 * @param message BackupSet message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBackupSet, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupSet message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupSet
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BackupSet;
            }

            /** Properties of a RecordBackup. */
            interface IRecordBackup {

                /** RecordBackup term */
                term?: (number|null);

                /** RecordBackup setAt */
                setAt?: (number|null);

                /** RecordBackup progress */
                progress?: (kvorum.storage.v1.IBackupProgress|null);
            }

            /** Represents a RecordBackup. */
            class RecordBackup implements IRecordBackup {

                /**
                 * Constructs a new RecordBackup.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IRecordBackup);

                /** RecordBackup term. */
                public term: number;

                /** RecordBackup setAt. */
                public setAt: number;

                /** RecordBackup progress. */
                public progress?: (kvorum.storage.v1.IBackupProgress|null);

                /**
                 * Encodes the specified RecordBackup message. Does not implicitly {@link kvorum.storage.v1.RecordBackup.verify|verify} messages.
                 * @param message RecordBackup message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IRecordBackup, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RecordBackup message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns RecordBackup
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.RecordBackup;
            }

            /** Properties of a BackupState. */
            interface IBackupState {

                /** BackupState setting */
                setting?: (kvorum.storage.v1.IBackupSetting|null);

                /** BackupState setAt */
                setAt?: (number|null);

                /** BackupState progress */
                progress?: (kvorum.storage.v1.IBackupProgress|null);
            }

            /** Represents a BackupState. */
            class BackupState implements IBackupState {

                /**
                 * Constructs a new BackupState.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBackupState);

                /** BackupState setting. */
                public setting?: (kvorum.storage.v1.IBackupSetting|null);

                /** BackupState setAt. */
                public setAt: number;

                /** BackupState progress. */
                public progress?: (kvorum.storage.v1.IBackupProgress|null);

                /**
                 * Encodes the specified BackupState message. Does not implicitly {@link kvorum.storage.v1.BackupState.verify|verify} messages.
                 * @param message BackupState message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBackupState, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupState message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupState
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BackupState;
            }

            /** Properties of a BackupSetting. */
            interface IBackupSetting {

                /** BackupSetting target */
                target?: (string|null);

                /** BackupSetting everyMs */
                everyMs?: (number|null);

                /** BackupSetting keepMs */
                keepMs?: (number|null);

                /** BackupSetting recipients */
                recipients?: (string[]|null);
            }

            /** Represents a BackupSetting. */
            class BackupSetting implements IBackupSetting {

                /**
                 * Constructs a new BackupSetting.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBackupSetting);

                /** BackupSetting target. */
                public target: string;

                /** BackupSetting everyMs. */
                public everyMs: number;

                /** BackupSetting keepMs. */
                public keepMs: number;

                /** BackupSetting recipients. */
                public recipients: string[];

                /**
                 * Encodes the specified BackupSetting message. Does not implicitly {@link kvorum.storage.v1.BackupSetting.verify|verify} messages.
                 * @param message BackupSetting message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBackupSetting, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupSetting message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupSetting
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BackupSetting;
            }

            /** Properties of a BackupProgress. */
            interface IBackupProgress {

                /** BackupProgress clusterId */
                clusterId?: (string|null);

                /** BackupProgress shipped */
                shipped?: (kvorum.storage.v1.IBackupPoint|null);

                /** BackupProgress segmentStart */
                segmentStart?: (number|null);

                /** BackupProgress full */
                full?: (kvorum.storage.v1.IBackupPoint|null);

                /** BackupProgress fullTakenAtMs */
                fullTakenAtMs?: (number|null);

                /** BackupProgress gaps */
                gaps?: (kvorum.storage.v1.IBackupGap[]|null);

                /** BackupProgress hasUnstoredGap */
                hasUnstoredGap?: (boolean|null);

                /** BackupProgress problem */
                problem?: (kvorum.storage.v1.IBackupProblem|null);

                /** BackupProgress history */
                history?: (number|null);
            }

            /** Represents a BackupProgress. */
            class BackupProgress implements IBackupProgress {

                /**
                 * Constructs a new BackupProgress.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBackupProgress);

                /** BackupProgress clusterId. */
                public clusterId: string;

                /** BackupProgress shipped. */
                public shipped?: (kvorum.storage.v1.IBackupPoint|null);

                /** BackupProgress segmentStart. */
                public segmentStart: number;

                /** BackupProgress full. */
                public full?: (kvorum.storage.v1.IBackupPoint|null);

                /** BackupProgress fullTakenAtMs. */
                public fullTakenAtMs: number;

                /** BackupProgress gaps. */
                public gaps: kvorum.storage.v1.IBackupGap[];

                /** BackupProgress hasUnstoredGap. */
                public hasUnstoredGap: boolean;

                /** BackupProgress problem. */
                public problem?: (kvorum.storage.v1.IBackupProblem|null);

                /** BackupProgress history. */
                public history: number;

                /**
                 * Encodes the specified BackupProgress message. Does not implicitly {@link kvorum.storage.v1.BackupProgress.verify|verify} messages.
                 * @param message BackupProgress message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBackupProgress, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupProgress message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupProgress
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BackupProgress;
            }

            /** Properties of a BackupPoint. */
            interface IBackupPoint {

                /** BackupPoint index */
                index?: (number|null);

                /** BackupPoint timeMs */
                timeMs?: (number|null);
            }

            /** Represents a BackupPoint. */
            class BackupPoint implements IBackupPoint {

                /**
                 * Constructs a new BackupPoint.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBackupPoint);

                /** BackupPoint index. */
                public index: number;

                /** BackupPoint timeMs. */
                public timeMs: number;

                /**
                 * Encodes the specified BackupPoint message. Does not implicitly {@link kvorum.storage.v1.BackupPoint.verify|verify} messages.
                 * @param message BackupPoint message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBackupPoint, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupPoint message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupPoint
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BackupPoint;
            }

            /** Properties of a BackupGap. */
            interface IBackupGap {

                /** BackupGap after */
                after?: (kvorum.storage.v1.IBackupPoint|null);

                /** BackupGap until */
                until?: (kvorum.storage.v1.IBackupPoint|null);
            }

            /** Represents a BackupGap. */
            class BackupGap implements IBackupGap {

                /**
                 * Constructs a new BackupGap.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBackupGap);

                /** BackupGap after. */
                public after?: (kvorum.storage.v1.IBackupPoint|null);

                /** BackupGap until. */
                public until?: (kvorum.storage.v1.IBackupPoint|null);

                /**
                 * Encodes the specified BackupGap message. Does not implicitly {@link kvorum.storage.v1.BackupGap.verify|verify} messages.
                 * @param message BackupGap message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBackupGap, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupGap message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupGap
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BackupGap;
            }

            /** Properties of a BackupProblem. */
            interface IBackupProblem {

                /** BackupProblem message */
                message?: (string|null);

                /** BackupProblem sinceMs */
                sinceMs?: (number|null);
            }

            /** Represents a BackupProblem. */
            class BackupProblem implements IBackupProblem {

                /**
                 * Constructs a new BackupProblem.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IBackupProblem);

                /** BackupProblem message. */
                public message: string;

                /** BackupProblem sinceMs. */
                public sinceMs: number;

                /**
                 * Encodes the specified BackupProblem message. Does not implicitly {@link kvorum.storage.v1.BackupProblem.verify|verify} messages.
                 * @param message BackupProblem message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IBackupProblem, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a BackupProblem message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns BackupProblem
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.BackupProblem;
            }

            /** Properties of an Origin. */
            interface IOrigin {

                /** Origin nodeId */
                nodeId?: (Uint8Array|null);

                /** Origin requestId */
                requestId?: (number|null);

                /** Origin incarnation */
                incarnation?: (number|null);
            }

            /** Represents an Origin. */
            class Origin implements IOrigin {

                /**
                 * Constructs a new Origin.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IOrigin);

                /** Origin nodeId. */
                public nodeId: Uint8Array;

                /** Origin requestId. */
                public requestId: number;

                /** Origin incarnation. */
                public incarnation: number;

                /**
                 * Encodes the specified Origin message. Does not implicitly {@link kvorum.storage.v1.Origin.verify|verify} messages.
                 * @param message Origin message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IOrigin, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Origin message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Origin
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Origin;
            }

            /** Properties of an Atomic. */
            interface IAtomic {

                /** Atomic database */
                database?: (number|null);

                /** Atomic checks */
                checks?: (kvorum.storage.v1.ICheck[]|null);

                /** Atomic mutations */
                mutations?: (kvorum.storage.v1.IMutation[]|null);

                /** Atomic session */
                session?: (kvorum.storage.v1.ISessionRequest|null);

                /** Atomic enqueues */
                enqueues?: (kvorum.storage.v1.IEnqueue[]|null);

                /** Atomic acknowledgements */
                acknowledgements?: (Uint8Array[]|null);
            }

            /** Represents an Atomic. */
            class Atomic implements IAtomic {

                /**
                 * Constructs a new Atomic.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IAtomic);

                /** Atomic database. */
                public database: number;

                /** Atomic checks. */
                public checks: kvorum.storage.v1.ICheck[];

                /** Atomic mutations. */
                public mutations: kvorum.storage.v1.IMutation[];

                /** Atomic session. */
                public session?: (kvorum.storage.v1.ISessionRequest|null);

                /** Atomic enqueues. */
                public enqueues: kvorum.storage.v1.IEnqueue[];

                /** Atomic acknowledgements. */
                public acknowledgements: Uint8Array[];

                /**
                 * Encodes the specified Atomic message. Does not implicitly {@link kvorum.storage.v1.Atomic.verify|verify} messages.
                 * @param message Atomic message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IAtomic, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Atomic message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Atomic
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Atomic;
            }

            /** Properties of a SettleMessages. */
            interface ISettleMessages {

                /** SettleMessages database */
                database?: (number|null);

                /** SettleMessages acknowledge */
                acknowledge?: (Uint8Array[]|null);

                /** SettleMessages reject */
                reject?: (Uint8Array[]|null);
            }

            /** Represents a SettleMessages. */
            class SettleMessages implements ISettleMessages {

                /**
                 * Constructs a new SettleMessages.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISettleMessages);

                /** SettleMessages database. */
                public database: number;

                /** SettleMessages acknowledge. */
                public acknowledge: Uint8Array[];

                /** SettleMessages reject. */
                public reject: Uint8Array[];

                /**
                 * Encodes the specified SettleMessages message. Does not implicitly {@link kvorum.storage.v1.SettleMessages.verify|verify} messages.
                 * @param message SettleMessages message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISettleMessages, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SettleMessages message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SettleMessages
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SettleMessages;
            }

            /** Properties of a ChangeDeadLetters. */
            interface IChangeDeadLetters {

                /** ChangeDeadLetters database */
                database?: (number|null);

                /** ChangeDeadLetters topic */
                topic?: (string|null);

                /** ChangeDeadLetters numbers */
                numbers?: (number[]|null);

                /** ChangeDeadLetters retry */
                retry?: (boolean|null);
            }

            /** Represents a ChangeDeadLetters. */
            class ChangeDeadLetters implements IChangeDeadLetters {

                /**
                 * Constructs a new ChangeDeadLetters.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IChangeDeadLetters);

                /** ChangeDeadLetters database. */
                public database: number;

                /** ChangeDeadLetters topic. */
                public topic: string;

                /** ChangeDeadLetters numbers. */
                public numbers: number[];

                /** ChangeDeadLetters retry. */
                public retry: boolean;

                /**
                 * Encodes the specified ChangeDeadLetters message. Does not implicitly {@link kvorum.storage.v1.ChangeDeadLetters.verify|verify} messages.
                 * @param message ChangeDeadLetters message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IChangeDeadLetters, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ChangeDeadLetters message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ChangeDeadLetters
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.ChangeDeadLetters;
            }

            /** Properties of a RejectMessages. */
            interface IRejectMessages {

                /** RejectMessages term */
                term?: (number|null);

                /** RejectMessages database */
                database?: (number|null);

                /** RejectMessages deliveries */
                deliveries?: (Uint8Array[]|null);
            }

            /** Represents a RejectMessages. */
            class RejectMessages implements IRejectMessages {

                /**
                 * Constructs a new RejectMessages.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IRejectMessages);

                /** RejectMessages term. */
                public term: number;

                /** RejectMessages database. */
                public database: number;

                /** RejectMessages deliveries. */
                public deliveries: Uint8Array[];

                /**
                 * Encodes the specified RejectMessages message. Does not implicitly {@link kvorum.storage.v1.RejectMessages.verify|verify} messages.
                 * @param message RejectMessages message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IRejectMessages, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RejectMessages message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns RejectMessages
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.RejectMessages;
            }

            /** Properties of an EndQueueTimers. */
            interface IEndQueueTimers {

                /** EndQueueTimers term */
                term?: (number|null);

                /** EndQueueTimers timers */
                timers?: (Uint8Array[]|null);
            }

            /** Represents an EndQueueTimers. */
            class EndQueueTimers implements IEndQueueTimers {

                /**
                 * Constructs a new EndQueueTimers.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IEndQueueTimers);

                /** EndQueueTimers term. */
                public term: number;

                /** EndQueueTimers timers. */
                public timers: Uint8Array[];

                /**
                 * Encodes the specified EndQueueTimers message. Does not implicitly {@link kvorum.storage.v1.EndQueueTimers.verify|verify} messages.
                 * @param message EndQueueTimers message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IEndQueueTimers, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an EndQueueTimers message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns EndQueueTimers
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.EndQueueTimers;
            }

            /** Properties of an Enqueue. */
            interface IEnqueue {

                /** Enqueue payload */
                payload?: (Uint8Array|null);

                /** Enqueue deadlineMs */
                deadlineMs?: (number|null);

                /** Enqueue keysIfUndelivered */
                keysIfUndelivered?: (Uint8Array[]|null);

                /** Enqueue backoffMs */
                backoffMs?: (number[]|null);

                /** Enqueue delayMs */
                delayMs?: (number|null);

                /** Enqueue topic */
                topic?: (string|null);

                /** Enqueue deduplicationKey */
                deduplicationKey?: (Uint8Array|null);

                /** Enqueue deduplicationMs */
                deduplicationMs?: (number|null);
            }

            /** Represents an Enqueue. */
            class Enqueue implements IEnqueue {

                /**
                 * Constructs a new Enqueue.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IEnqueue);

                /** Enqueue payload. */
                public payload: Uint8Array;

                /** Enqueue deadlineMs. */
                public deadlineMs: number;

                /** Enqueue keysIfUndelivered. */
                public keysIfUndelivered: Uint8Array[];

                /** Enqueue backoffMs. */
                public backoffMs: number[];

                /** Enqueue delayMs. */
                public delayMs: number;

                /** Enqueue topic. */
                public topic: string;

                /** Enqueue deduplicationKey. */
                public deduplicationKey: Uint8Array;

                /** Enqueue deduplicationMs. */
                public deduplicationMs: number;

                /**
                 * Encodes the specified Enqueue message. Does not implicitly {@link kvorum.storage.v1.Enqueue.verify|verify} messages.
                 * @param message Enqueue message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IEnqueue, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Enqueue message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Enqueue
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Enqueue;
            }

            /** Properties of a SessionRequest. */
            interface ISessionRequest {

                /** SessionRequest id */
                id?: (number|null);

                /** SessionRequest seq */
                seq?: (number|null);

                /** SessionRequest ackedUpTo */
                ackedUpTo?: (number|null);
            }

            /** Represents a SessionRequest. */
            class SessionRequest implements ISessionRequest {

                /**
                 * Constructs a new SessionRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISessionRequest);

                /** SessionRequest id. */
                public id: number;

                /** SessionRequest seq. */
                public seq: number;

                /** SessionRequest ackedUpTo. */
                public ackedUpTo: number;

                /**
                 * Encodes the specified SessionRequest message. Does not implicitly {@link kvorum.storage.v1.SessionRequest.verify|verify} messages.
                 * @param message SessionRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISessionRequest, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SessionRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SessionRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SessionRequest;
            }

            /** Properties of a Check. */
            interface ICheck {

                /** Check key */
                key?: (Uint8Array|null);

                /** Check versionstamp */
                versionstamp?: (Uint8Array|null);
            }

            /** Represents a Check. */
            class Check implements ICheck {

                /**
                 * Constructs a new Check.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICheck);

                /** Check key. */
                public key: Uint8Array;

                /** Check versionstamp. */
                public versionstamp: Uint8Array;

                /**
                 * Encodes the specified Check message. Does not implicitly {@link kvorum.storage.v1.Check.verify|verify} messages.
                 * @param message Check message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICheck, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Check message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Check
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Check;
            }

            /** MutationKind enum. */
            enum MutationKind {
                MUTATION_KIND_UNSPECIFIED = 0,
                MUTATION_KIND_SET = 1,
                MUTATION_KIND_DELETE = 2,
                MUTATION_KIND_SUM = 3,
                MUTATION_KIND_MAX = 4,
                MUTATION_KIND_MIN = 5,
                MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY = 9,
                MUTATION_KIND_SET_EXPIRING = 20,
                MUTATION_KIND_SET_SUFFIX_VERSIONSTAMPED_KEY_EXPIRING = 21,
                MUTATION_KIND_DELETE_RANGE = 100,
                MUTATION_KIND_SET_EXPIRY = 101,
                MUTATION_KIND_CLEAR_EXPIRY = 102,
                MUTATION_KIND_SET_BLOB = 103,
                MUTATION_KIND_SET_BLOB_EXPIRING = 104
            }

            /** Properties of a Mutation. */
            interface IMutation {

                /** Mutation key */
                key?: (Uint8Array|null);

                /** Mutation kind */
                kind?: (kvorum.storage.v1.MutationKind|null);

                /** Mutation value */
                value?: (Uint8Array|null);

                /** Mutation encoding */
                encoding?: (number|null);

                /** Mutation sumMin */
                sumMin?: (Uint8Array|null);

                /** Mutation sumMax */
                sumMax?: (Uint8Array|null);

                /** Mutation sumClamp */
                sumClamp?: (boolean|null);

                /** Mutation expireAtMs */
                expireAtMs?: (number|null);

                /** Mutation expireInMs */
                expireInMs?: (number|null);

                /** Mutation end */
                end?: (Uint8Array|null);

                /** Mutation blob */
                blob?: (number|null);

                /** Mutation blobBytes */
                blobBytes?: (number|null);
            }

            /** Represents a Mutation. */
            class Mutation implements IMutation {

                /**
                 * Constructs a new Mutation.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IMutation);

                /** Mutation key. */
                public key: Uint8Array;

                /** Mutation kind. */
                public kind: kvorum.storage.v1.MutationKind;

                /** Mutation value. */
                public value: Uint8Array;

                /** Mutation encoding. */
                public encoding: number;

                /** Mutation sumMin. */
                public sumMin: Uint8Array;

                /** Mutation sumMax. */
                public sumMax: Uint8Array;

                /** Mutation sumClamp. */
                public sumClamp: boolean;

                /** Mutation expireAtMs. */
                public expireAtMs: number;

                /** Mutation expireInMs. */
                public expireInMs: number;

                /** Mutation end. */
                public end: Uint8Array;

                /** Mutation blob. */
                public blob: number;

                /** Mutation blobBytes. */
                public blobBytes: number;

                /**
                 * Encodes the specified Mutation message. Does not implicitly {@link kvorum.storage.v1.Mutation.verify|verify} messages.
                 * @param message Mutation message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IMutation, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Mutation message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Mutation
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Mutation;
            }

            /** Properties of a Result. */
            interface IResult {

                /** Result committed */
                committed?: (kvorum.storage.v1.ICommitted|null);

                /** Result conflict */
                conflict?: (kvorum.storage.v1.IConflict|null);

                /** Result rejected */
                rejected?: (kvorum.storage.v1.IRejected|null);

                /** Result sessionOpened */
                sessionOpened?: (kvorum.storage.v1.ISessionOpened|null);

                /** Result sessionClosed */
                sessionClosed?: (kvorum.storage.v1.ISessionClosed|null);

                /** Result sessionRefused */
                sessionRefused?: (kvorum.storage.v1.ISessionRefused|null);

                /** Result sessionsSwept */
                sessionsSwept?: (kvorum.storage.v1.ISessionsSwept|null);

                /** Result entriesExpired */
                entriesExpired?: (kvorum.storage.v1.IEntriesExpired|null);

                /** Result catalog */
                catalog?: (kvorum.storage.v1.ICatalogResult|null);

                /** Result messagesSettled */
                messagesSettled?: (kvorum.storage.v1.IMessagesSettled|null);

                /** Result deadLettersChanged */
                deadLettersChanged?: (kvorum.storage.v1.IDeadLettersChanged|null);

                /** Result queueTimersEnded */
                queueTimersEnded?: (kvorum.storage.v1.IQueueTimersEnded|null);

                /** Result blob */
                blob?: (kvorum.storage.v1.IBlobResult|null);

                /** Result backupSet */
                backupSet?: (kvorum.storage.v1.IBackupSet|null);
            }

            /** Represents a Result. */
            class Result implements IResult {

                /**
                 * Constructs a new Result.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IResult);

                /** Result committed. */
                public committed?: (kvorum.storage.v1.ICommitted|null);

                /** Result conflict. */
                public conflict?: (kvorum.storage.v1.IConflict|null);

                /** Result rejected. */
                public rejected?: (kvorum.storage.v1.IRejected|null);

                /** Result sessionOpened. */
                public sessionOpened?: (kvorum.storage.v1.ISessionOpened|null);

                /** Result sessionClosed. */
                public sessionClosed?: (kvorum.storage.v1.ISessionClosed|null);

                /** Result sessionRefused. */
                public sessionRefused?: (kvorum.storage.v1.ISessionRefused|null);

                /** Result sessionsSwept. */
                public sessionsSwept?: (kvorum.storage.v1.ISessionsSwept|null);

                /** Result entriesExpired. */
                public entriesExpired?: (kvorum.storage.v1.IEntriesExpired|null);

                /** Result catalog. */
                public catalog?: (kvorum.storage.v1.ICatalogResult|null);

                /** Result messagesSettled. */
                public messagesSettled?: (kvorum.storage.v1.IMessagesSettled|null);

                /** Result deadLettersChanged. */
                public deadLettersChanged?: (kvorum.storage.v1.IDeadLettersChanged|null);

                /** Result queueTimersEnded. */
                public queueTimersEnded?: (kvorum.storage.v1.IQueueTimersEnded|null);

                /** Result blob. */
                public blob?: (kvorum.storage.v1.IBlobResult|null);

                /** Result backupSet. */
                public backupSet?: (kvorum.storage.v1.IBackupSet|null);

                /** Result kind. */
                public kind?: ("committed"|"conflict"|"rejected"|"sessionOpened"|"sessionClosed"|"sessionRefused"|"sessionsSwept"|"entriesExpired"|"catalog"|"messagesSettled"|"deadLettersChanged"|"queueTimersEnded"|"blob"|"backupSet");

                /**
                 * Encodes the specified Result message. Does not implicitly {@link kvorum.storage.v1.Result.verify|verify} messages.
                 * @param message Result message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Result message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Result
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Result;
            }

            /** Properties of a MessagesSettled. */
            interface IMessagesSettled {

                /** MessagesSettled failedAcknowledge */
                failedAcknowledge?: (number[]|null);

                /** MessagesSettled failedReject */
                failedReject?: (number[]|null);
            }

            /** Represents a MessagesSettled. */
            class MessagesSettled implements IMessagesSettled {

                /**
                 * Constructs a new MessagesSettled.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IMessagesSettled);

                /** MessagesSettled failedAcknowledge. */
                public failedAcknowledge: number[];

                /** MessagesSettled failedReject. */
                public failedReject: number[];

                /**
                 * Encodes the specified MessagesSettled message. Does not implicitly {@link kvorum.storage.v1.MessagesSettled.verify|verify} messages.
                 * @param message MessagesSettled message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IMessagesSettled, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a MessagesSettled message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns MessagesSettled
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.MessagesSettled;
            }

            /** Properties of a DeadLettersChanged. */
            interface IDeadLettersChanged {

                /** DeadLettersChanged count */
                count?: (number|null);
            }

            /** Represents a DeadLettersChanged. */
            class DeadLettersChanged implements IDeadLettersChanged {

                /**
                 * Constructs a new DeadLettersChanged.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IDeadLettersChanged);

                /** DeadLettersChanged count. */
                public count: number;

                /**
                 * Encodes the specified DeadLettersChanged message. Does not implicitly {@link kvorum.storage.v1.DeadLettersChanged.verify|verify} messages.
                 * @param message DeadLettersChanged message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IDeadLettersChanged, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DeadLettersChanged message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns DeadLettersChanged
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.DeadLettersChanged;
            }

            /** Properties of a QueueTimersEnded. */
            interface IQueueTimersEnded {

                /** QueueTimersEnded count */
                count?: (number|null);
            }

            /** Represents a QueueTimersEnded. */
            class QueueTimersEnded implements IQueueTimersEnded {

                /**
                 * Constructs a new QueueTimersEnded.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IQueueTimersEnded);

                /** QueueTimersEnded count. */
                public count: number;

                /**
                 * Encodes the specified QueueTimersEnded message. Does not implicitly {@link kvorum.storage.v1.QueueTimersEnded.verify|verify} messages.
                 * @param message QueueTimersEnded message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IQueueTimersEnded, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a QueueTimersEnded message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns QueueTimersEnded
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.QueueTimersEnded;
            }

            /** Properties of a SessionOpened. */
            interface ISessionOpened {

                /** SessionOpened session */
                session?: (number|null);
            }

            /** Represents a SessionOpened. */
            class SessionOpened implements ISessionOpened {

                /**
                 * Constructs a new SessionOpened.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISessionOpened);

                /** SessionOpened session. */
                public session: number;

                /**
                 * Encodes the specified SessionOpened message. Does not implicitly {@link kvorum.storage.v1.SessionOpened.verify|verify} messages.
                 * @param message SessionOpened message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISessionOpened, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SessionOpened message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SessionOpened
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SessionOpened;
            }

            /** Properties of a SessionClosed. */
            interface ISessionClosed {
            }

            /** Represents a SessionClosed. */
            class SessionClosed implements ISessionClosed {

                /**
                 * Constructs a new SessionClosed.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISessionClosed);

                /**
                 * Encodes the specified SessionClosed message. Does not implicitly {@link kvorum.storage.v1.SessionClosed.verify|verify} messages.
                 * @param message SessionClosed message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISessionClosed, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SessionClosed message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SessionClosed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SessionClosed;
            }

            /** Properties of a SessionsSwept. */
            interface ISessionsSwept {

                /** SessionsSwept count */
                count?: (number|null);
            }

            /** Represents a SessionsSwept. */
            class SessionsSwept implements ISessionsSwept {

                /**
                 * Constructs a new SessionsSwept.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISessionsSwept);

                /** SessionsSwept count. */
                public count: number;

                /**
                 * Encodes the specified SessionsSwept message. Does not implicitly {@link kvorum.storage.v1.SessionsSwept.verify|verify} messages.
                 * @param message SessionsSwept message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISessionsSwept, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SessionsSwept message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SessionsSwept
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SessionsSwept;
            }

            /** Properties of an EntriesExpired. */
            interface IEntriesExpired {

                /** EntriesExpired count */
                count?: (number|null);
            }

            /** Represents an EntriesExpired. */
            class EntriesExpired implements IEntriesExpired {

                /**
                 * Constructs a new EntriesExpired.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IEntriesExpired);

                /** EntriesExpired count. */
                public count: number;

                /**
                 * Encodes the specified EntriesExpired message. Does not implicitly {@link kvorum.storage.v1.EntriesExpired.verify|verify} messages.
                 * @param message EntriesExpired message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IEntriesExpired, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an EntriesExpired message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns EntriesExpired
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.EntriesExpired;
            }

            /** SessionRefusal enum. */
            enum SessionRefusal {
                SESSION_REFUSAL_UNSPECIFIED = 0,
                SESSION_REFUSAL_EXPIRED = 1,
                SESSION_REFUSAL_STALE = 2,
                SESSION_REFUSAL_REUSED = 3,
                SESSION_REFUSAL_AHEAD = 4
            }

            /** Properties of a SessionRefused. */
            interface ISessionRefused {

                /** SessionRefused reason */
                reason?: (kvorum.storage.v1.SessionRefusal|null);
            }

            /** Represents a SessionRefused. */
            class SessionRefused implements ISessionRefused {

                /**
                 * Constructs a new SessionRefused.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ISessionRefused);

                /** SessionRefused reason. */
                public reason: kvorum.storage.v1.SessionRefusal;

                /**
                 * Encodes the specified SessionRefused message. Does not implicitly {@link kvorum.storage.v1.SessionRefused.verify|verify} messages.
                 * @param message SessionRefused message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ISessionRefused, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a SessionRefused message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns SessionRefused
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.SessionRefused;
            }

            /** Properties of a Committed. */
            interface ICommitted {

                /** Committed versionstamp */
                versionstamp?: (Uint8Array|null);

                /** Committed values */
                values?: (kvorum.storage.v1.ICombinedValue[]|null);
            }

            /** Represents a Committed. */
            class Committed implements ICommitted {

                /**
                 * Constructs a new Committed.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICommitted);

                /** Committed versionstamp. */
                public versionstamp: Uint8Array;

                /** Committed values. */
                public values: kvorum.storage.v1.ICombinedValue[];

                /**
                 * Encodes the specified Committed message. Does not implicitly {@link kvorum.storage.v1.Committed.verify|verify} messages.
                 * @param message Committed message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICommitted, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Committed message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Committed
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Committed;
            }

            /** Properties of a CombinedValue. */
            interface ICombinedValue {

                /** CombinedValue value */
                value?: (Uint8Array|null);

                /** CombinedValue encoding */
                encoding?: (number|null);
            }

            /** Represents a CombinedValue. */
            class CombinedValue implements ICombinedValue {

                /**
                 * Constructs a new CombinedValue.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICombinedValue);

                /** CombinedValue value. */
                public value: Uint8Array;

                /** CombinedValue encoding. */
                public encoding: number;

                /**
                 * Encodes the specified CombinedValue message. Does not implicitly {@link kvorum.storage.v1.CombinedValue.verify|verify} messages.
                 * @param message CombinedValue message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICombinedValue, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CombinedValue message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns CombinedValue
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.CombinedValue;
            }

            /** Properties of a Conflict. */
            interface IConflict {

                /** Conflict failedChecks */
                failedChecks?: (number[]|null);

                /** Conflict failedAcknowledgements */
                failedAcknowledgements?: (number[]|null);

                /** Conflict missingEntries */
                missingEntries?: (number[]|null);
            }

            /** Represents a Conflict. */
            class Conflict implements IConflict {

                /**
                 * Constructs a new Conflict.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IConflict);

                /** Conflict failedChecks. */
                public failedChecks: number[];

                /** Conflict failedAcknowledgements. */
                public failedAcknowledgements: number[];

                /** Conflict missingEntries. */
                public missingEntries: number[];

                /**
                 * Encodes the specified Conflict message. Does not implicitly {@link kvorum.storage.v1.Conflict.verify|verify} messages.
                 * @param message Conflict message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IConflict, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Conflict message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Conflict
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Conflict;
            }

            /** Properties of a Rejected. */
            interface IRejected {

                /** Rejected message */
                message?: (string|null);
            }

            /** Represents a Rejected. */
            class Rejected implements IRejected {

                /**
                 * Constructs a new Rejected.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IRejected);

                /** Rejected message. */
                public message: string;

                /**
                 * Encodes the specified Rejected message. Does not implicitly {@link kvorum.storage.v1.Rejected.verify|verify} messages.
                 * @param message Rejected message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IRejected, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Rejected message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns Rejected
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.Rejected;
            }

            /** Properties of a CreateDatabase. */
            interface ICreateDatabase {

                /** CreateDatabase id */
                id?: (Uint8Array|null);

                /** CreateDatabase name */
                name?: (string|null);
            }

            /** Represents a CreateDatabase. */
            class CreateDatabase implements ICreateDatabase {

                /**
                 * Constructs a new CreateDatabase.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICreateDatabase);

                /** CreateDatabase id. */
                public id: Uint8Array;

                /** CreateDatabase name. */
                public name: string;

                /**
                 * Encodes the specified CreateDatabase message. Does not implicitly {@link kvorum.storage.v1.CreateDatabase.verify|verify} messages.
                 * @param message CreateDatabase message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICreateDatabase, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CreateDatabase message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns CreateDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.CreateDatabase;
            }

            /** Properties of a DropDatabase. */
            interface IDropDatabase {

                /** DropDatabase id */
                id?: (Uint8Array|null);
            }

            /** Represents a DropDatabase. */
            class DropDatabase implements IDropDatabase {

                /**
                 * Constructs a new DropDatabase.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IDropDatabase);

                /** DropDatabase id. */
                public id: Uint8Array;

                /**
                 * Encodes the specified DropDatabase message. Does not implicitly {@link kvorum.storage.v1.DropDatabase.verify|verify} messages.
                 * @param message DropDatabase message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IDropDatabase, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a DropDatabase message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns DropDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.DropDatabase;
            }

            /** Properties of a ReplaceDatabase. */
            interface IReplaceDatabase {

                /** ReplaceDatabase id */
                id?: (Uint8Array|null);

                /** ReplaceDatabase copyId */
                copyId?: (Uint8Array|null);

                /** ReplaceDatabase keptId */
                keptId?: (Uint8Array|null);

                /** ReplaceDatabase keptName */
                keptName?: (string|null);
            }

            /** Represents a ReplaceDatabase. */
            class ReplaceDatabase implements IReplaceDatabase {

                /**
                 * Constructs a new ReplaceDatabase.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IReplaceDatabase);

                /** ReplaceDatabase id. */
                public id: Uint8Array;

                /** ReplaceDatabase copyId. */
                public copyId: Uint8Array;

                /** ReplaceDatabase keptId. */
                public keptId: Uint8Array;

                /** ReplaceDatabase keptName. */
                public keptName: string;

                /**
                 * Encodes the specified ReplaceDatabase message. Does not implicitly {@link kvorum.storage.v1.ReplaceDatabase.verify|verify} messages.
                 * @param message ReplaceDatabase message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IReplaceDatabase, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ReplaceDatabase message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ReplaceDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.ReplaceDatabase;
            }

            /** Properties of a ClearDatabase. */
            interface IClearDatabase {

                /** ClearDatabase term */
                term?: (number|null);

                /** ClearDatabase database */
                database?: (number|null);

                /** ClearDatabase keys */
                keys?: (Uint8Array[]|null);

                /** ClearDatabase last */
                last?: (boolean|null);
            }

            /** Represents a ClearDatabase. */
            class ClearDatabase implements IClearDatabase {

                /**
                 * Constructs a new ClearDatabase.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IClearDatabase);

                /** ClearDatabase term. */
                public term: number;

                /** ClearDatabase database. */
                public database: number;

                /** ClearDatabase keys. */
                public keys: Uint8Array[];

                /** ClearDatabase last. */
                public last: boolean;

                /**
                 * Encodes the specified ClearDatabase message. Does not implicitly {@link kvorum.storage.v1.ClearDatabase.verify|verify} messages.
                 * @param message ClearDatabase message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IClearDatabase, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ClearDatabase message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns ClearDatabase
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.ClearDatabase;
            }

            /** TokenKind enum. */
            enum TokenKind {
                TOKEN_KIND_UNSPECIFIED = 0,
                TOKEN_KIND_ADMIN = 1,
                TOKEN_KIND_FULL = 2,
                TOKEN_KIND_READ_ONLY = 3
            }

            /** Properties of a CreateToken. */
            interface ICreateToken {

                /** CreateToken id */
                id?: (Uint8Array|null);

                /** CreateToken hash */
                hash?: (Uint8Array|null);

                /** CreateToken kind */
                kind?: (kvorum.storage.v1.TokenKind|null);

                /** CreateToken database */
                database?: (number|null);

                /** CreateToken label */
                label?: (string|null);
            }

            /** Represents a CreateToken. */
            class CreateToken implements ICreateToken {

                /**
                 * Constructs a new CreateToken.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICreateToken);

                /** CreateToken id. */
                public id: Uint8Array;

                /** CreateToken hash. */
                public hash: Uint8Array;

                /** CreateToken kind. */
                public kind: kvorum.storage.v1.TokenKind;

                /** CreateToken database. */
                public database: number;

                /** CreateToken label. */
                public label: string;

                /**
                 * Encodes the specified CreateToken message. Does not implicitly {@link kvorum.storage.v1.CreateToken.verify|verify} messages.
                 * @param message CreateToken message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICreateToken, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CreateToken message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns CreateToken
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.CreateToken;
            }

            /** Properties of a RevokeToken. */
            interface IRevokeToken {

                /** RevokeToken id */
                id?: (Uint8Array|null);
            }

            /** Represents a RevokeToken. */
            class RevokeToken implements IRevokeToken {

                /**
                 * Constructs a new RevokeToken.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.IRevokeToken);

                /** RevokeToken id. */
                public id: Uint8Array;

                /**
                 * Encodes the specified RevokeToken message. Does not implicitly {@link kvorum.storage.v1.RevokeToken.verify|verify} messages.
                 * @param message RevokeToken message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.IRevokeToken, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a RevokeToken message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns RevokeToken
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.RevokeToken;
            }

            /** CatalogOutcome enum. */
            enum CatalogOutcome {
                CATALOG_OUTCOME_UNSPECIFIED = 0,
                CATALOG_OUTCOME_DONE = 1,
                CATALOG_OUTCOME_EXISTS = 2,
                CATALOG_OUTCOME_NOT_FOUND = 3,
                CATALOG_OUTCOME_LIMIT = 4
            }

            /** Properties of a CatalogResult. */
            interface ICatalogResult {

                /** CatalogResult outcome */
                outcome?: (kvorum.storage.v1.CatalogOutcome|null);

                /** CatalogResult id */
                id?: (Uint8Array|null);
            }

            /** Represents a CatalogResult. */
            class CatalogResult implements ICatalogResult {

                /**
                 * Constructs a new CatalogResult.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: kvorum.storage.v1.ICatalogResult);

                /** CatalogResult outcome. */
                public outcome: kvorum.storage.v1.CatalogOutcome;

                /** CatalogResult id. */
                public id: Uint8Array;

                /**
                 * Encodes the specified CatalogResult message. Does not implicitly {@link kvorum.storage.v1.CatalogResult.verify|verify} messages.
                 * @param message CatalogResult message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                public static encode(message: kvorum.storage.v1.ICatalogResult, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a CatalogResult message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns CatalogResult
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                public static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): kvorum.storage.v1.CatalogResult;
            }
        }
    }
}
